# The one-screen report of `bench check`. src/troubles/template.ts describes the syntax.
steps: Add --all to print the steps.
furtherSteps: If that does not help, add --all to print the repair steps.
counts: '{passed} {passed|check|checks} passed[, {skipped} skipped].'
moreWarnings: '{count} more {count|warning|warnings}'
details: Add --all for details.
confirm: 'Confirm the cause before you change anything. {check}'
morePlaces: '{first}[ (and {count} more)]'
