-- Arguments: METHOD PATH BODY CONTENT_TYPE FIRST_SERIAL.
-- In PATH and BODY, {serial} is a number that no other request has, and {key} is one of 1,000.
local method, path, body, headers, serial

function init(arguments)
  method, path, body = arguments[1], arguments[2], arguments[3]
  headers = body ~= "" and { ["Content-Type"] = arguments[4] } or {}
  serial = tonumber(arguments[5])
end

function request()
  serial = serial + 1
  local values = { serial = string.format("%012d", serial), key = serial % 1000 }
  local content = body ~= "" and body:gsub("{(%l+)}", values) or nil
  return wrk.format(method, (path:gsub("{(%l+)}", values)), headers, content)
end

function done(summary)
  local errors = summary.errors
  local broken = errors.connect + errors.read + errors.write + errors.timeout
  io.write(string.format("\n%d %d %d\n", summary.requests, errors.status + broken, summary.duration))
end
