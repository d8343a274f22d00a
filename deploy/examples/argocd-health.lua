-- The health of a CoordinationCluster for Argo CD, which provides the object as obj.
-- docs/operate/gitops.md shows how to install it.

local status = obj.status or {}
if status.observedGeneration ~= obj.metadata.generation then
  return { status = "Progressing", message = "the operator has not seen this spec yet" }
end

local conditions = {}
for _, condition in ipairs(status.conditions or {}) do
  conditions[condition.type] = condition
end

-- The first of these conditions that is True decides.
for _, rule in ipairs({
  { "Stalled", "Degraded" },
  { "ReconciliationPaused", "Suspended" },
  { "Hibernated", "Suspended" },
  { "Reconciling", "Progressing" },
  { "Ready", "Healthy" },
}) do
  local condition = conditions[rule[1]]
  if condition ~= nil and condition.status == "True" then
    return { status = rule[2], message = condition.message }
  end
end

-- An operator before release 0.3.0 writes neither Stalled nor Reconciling.
local ready = conditions.Ready or { message = "the status has no conditions" }
return { status = "Progressing", message = ready.message }
