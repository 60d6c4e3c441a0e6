# Follows the word "workload" in a headline, if flags changed its load or its thresholds.
changed: '{name}[ at {ratePerSec}][ with {changes}]'
modified: '{name} (modified)'
