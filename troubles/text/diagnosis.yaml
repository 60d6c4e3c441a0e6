# The sentences with which a diagnosis is reported. src/troubles/template.ts describes the syntax.
causeNotFound: '{symptom}; cause not found'
