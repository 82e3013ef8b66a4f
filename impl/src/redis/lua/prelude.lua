-- Builds the sandbox in a new Lua state. Returns the function that runs a script in it.
--
-- The state is reused for many runs. A script therefore never gets a table of this state, but only copies of the libraries.
local null = ...

-- `host(service, a, b)` is written in Rust, and is set for each run: see `Run::serve`. It returns a result, or nil and a message.
local host

local error, select, setfenv, tonumber, tostring, type = error, select, setfenv, tonumber, tostring, type
local raw_pcall, raw_xpcall, raw_unpack, floor = pcall, xpcall, unpack, math.floor

-- These reach files, bytecode or other functions' environments. Finalisers (newproxy) and coroutines would escape the time limit.
coroutine, dofile, gcinfo, getfenv, load, loadfile, loadstring, newproxy, print, _G.setfenv = nil
string.dump = nil

local function served(service, a, b)
  local result, problem = host(service, a, b)
  if problem then error(problem, 3) end
  return result
end

-- No script may catch the error of a limit. Errors from Rust are userdata.
local function caught(succeeded, failure, ...)
  if succeeded then return true, failure, ... end
  if type(failure) == "userdata" or failure == "not enough memory" then error(failure, 0) end
  return false, failure
end

-- As in Redis, pcall returns only the text of a command's error, while the handler of xpcall gets the table.
local function as_text(succeeded, ...)
  local failure = ...
  if not succeeded and type(failure) == "table" and type(failure.err) == "string" then return false, failure.err end
  return succeeded, ...
end

local function safe_pcall(...) return caught(raw_pcall(...)) end
function pcall(...) return as_text(safe_pcall(...)) end

-- The real xpcall would run the handler inside the hook that checks the time, where no further hook can stop it.
function xpcall(body, handler)
  local function handled(succeeded, ...)
    if succeeded then return true, ... end
    return false, (select(2, safe_pcall(handler, ...)))
  end
  return handled(safe_pcall(body))
end

-- The time is checked only between instructions, so no function in C may run for long.
local find, match, gmatch, gsub, rep = string.find, string.match, string.gmatch, string.gsub, string.rep
-- C leaves open what a huge number is as an integer, so the trial and Lua could start at different places.
local function start(from)
  local number = tonumber(from)
  return number and (number < 2 ^ 63 and number > -2 ^ 63 and number or 1) or from
end
function string.find(s, pattern, from, plain)
  from = start(from)
  served("match", { s, pattern, from = from, plain = not not plain, may_be_plain = true })
  return find(s, pattern, from, plain)
end
function string.match(s, pattern, from)
  from = start(from)
  served("match", { s, pattern, from = from })
  return match(s, pattern, from)
end
function string.gmatch(s, pattern)
  served("match", { s, pattern, all = true, is_unanchored = true })
  return gmatch(s, pattern)
end
string.gfind = string.gmatch
function string.gsub(s, pattern, replacement, most)
  served("match", { s, pattern, all = true, replacement = replacement, most = tonumber(most) })
  if type(replacement) == "table" then
    -- A lookup can pass through a hundred metatables.
    local entries = replacement
    replacement = function(key) return entries[key] end
  end
  return gsub(s, pattern, replacement, most)
end
function string.rep(s, times)
  if s == "" then return s end
  host("check time")
  return rep(s, times)
end
local concat = table.concat
function table.concat(t, separator, first, last)
  if last or type(t) == "table" and #t > 100 then host("check time") end
  return concat(t, separator, first, last)
end

-- `#t` can be a billion in a table with thirty elements.
local LONGEST = 2 ^ 23
local function within(t, position)
  position = tonumber(position) or 0
  if not (position > -LONGEST and position < LONGEST) or type(t) == "table" and #t > LONGEST then
    error("position out of bounds", 3)
  end
end

local insert, remove, sort = table.insert, table.remove, table.sort
function table.insert(t, ...)
  if select("#", ...) == 2 then within(t, (...)) end
  return insert(t, ...)
end
function table.remove(t, position)
  within(t, position)
  return remove(t, position)
end
function table.sort(t, is_less)
  return sort(t, function(a, b)
    if is_less then return is_less(a, b) end
    return a < b
  end)
end
for _, name in ipairs({ "foreach", "foreachi" }) do
  local each = table[name]
  table[name] = function(t, visit) return each(t, function(key, value) return visit(key, value) end) end
end
function unpack(t, ...)
  local first, last = ...
  within(t, first)
  within(t, last)
  return raw_unpack(t, ...)
end

-- The settings of the collector would outlast the run, and uncollected garbage would show how much memory earlier runs have used.
local collect, has_collected = collectgarbage, false
function collectgarbage(option)
  if option ~= nil and option ~= "collect" and option ~= "count" and option ~= "step" then return 0 end
  if not has_collected then collect() end
  has_collected = true
  return collect(option)
end

function math.randomseed(seed) host("seed", tonumber(seed)) end
function math.random(first, last)
  local fraction = host("random")
  if first == nil then return fraction end
  if last == nil then first, last = 1, first end
  first, last = floor(first), floor(last)
  if first > last then error("bad argument to 'random' (interval is empty)", 2) end
  return first + floor(fraction * (last - first + 1))
end

cjson = { null = null }
function cjson.encode(value) return (served("encode", value)) end
function cjson.decode(text) return (served("decode", type(text) == "number" and tostring(text) or text)) end

redis = {
  REDIS_VERSION = "7.0.0", REDIS_VERSION_NUM = 0x070000,
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
}
function redis.log(...)
  if select("#", ...) < 2 then error({ err = "ERR redis.log() requires two arguments or more." }) end
end
function redis.acl_check_cmd() host("missing", "redis.acl_check_cmd") end
function redis.pcall(...) return (host("call", { ... }, select("#", ...))) end
function redis.call(...)
  local reply = host("call", { ... }, select("#", ...))
  if type(reply) == "table" and reply.err then error(reply) end
  return reply
end
function redis.status_reply(text)
  if type(text) ~= "string" then return { err = "ERR wrong number or type of arguments" } end
  return { ok = text }
end
function redis.error_reply(text)
  if type(text) ~= "string" then return { err = "ERR wrong number or type of arguments" } end
  text = gsub(text, "^%-", "")
  return { err = find(text, " ", 1, true) and text or "ERR " .. text }
end
function redis.sha1hex(...)
  if select("#", ...) ~= 1 then error({ err = "ERR wrong number of arguments" }) end
  local text = ...
  return (served("sha1", (type(text) == "string" or type(text) == "number") and tostring(text) or ""))
end
function redis.replicate_commands() return true end
function redis.set_repl(mode)
  if mode ~= 3 then error({ err = "NOTSUPPORTED redis.set_repl: every write is replicated" }) end
end
function redis.setresp(version)
  if version ~= 2 then error({ err = "NOTSUPPORTED redis.setresp: scripts get replies in RESP2" }) end
end

-- Methods such as `("a"):rep(2)` still work, but the metatable of strings would lead to the original of `string`.
getmetatable("").__metatable = false

local globals, next, setmetatable = _G, next, setmetatable

-- The globals that a run has used so far. A library is copied when the run first uses it. No library contains another table.
local copying = {
  __index = function(used, name)
    local value = globals[name]
    if name == "bit" or name == "cmsgpack" or name == "struct" then host("missing", name) end
    if value == nil then error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2) end
    if type(value) ~= "table" then return value end
    local copy = {}
    for key, member in next, value do copy[key] = member end
    used[name] = copy
    return copy
  end,
}

-- The `_G` of a run is an empty proxy for `used`, but scripts test for a global with `rawget(_G, name)`.
local used
local raw_get, raw_equal = rawget, rawequal
function rawget(t, name)
  local value = raw_get(t, name)
  if value ~= nil or not raw_equal(t, used._G) then return value end
  return raw_get(used, name) or globals[name] and used[name]
end

local function refuse() error("Attempt to modify a readonly table", 2) end

return function(script, its_host, keys, arguments)
  host, has_collected = its_host, false
  used = setmetatable({ KEYS = keys, ARGV = arguments }, copying)
  used._G = setmetatable({}, { __index = used, __newindex = refuse, __metatable = false })
  setfenv(script, used._G)
  local succeeded, result = raw_xpcall(script, function(failure)
    host("note line")
    return failure
  end)
  used = nil
  return succeeded, result
end
