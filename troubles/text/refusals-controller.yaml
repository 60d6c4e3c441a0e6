placeholder-b:
  manual: x
  reason: x
  remedy: x
