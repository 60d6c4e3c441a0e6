placeholder-a:
  manual: x
  reason: x
  remedy: x
