-- The world in which scripts run. Loaded once for each state; answers three functions: one that runs
-- a script, one that loads a library of functions, and one that calls a function of a library.
--
-- Scripts see `world` through the proxy `G`: a table that stays empty, so that each write reaches
-- a metamethod that refuses it. Libraries are behind such proxies, too. The functions that look at
-- tables without metamethods know the proxies.
--
-- Functions of this chunk raise errors as `prelude:<line>: text`; where an error is taken care of,
-- `place` gives it the line of the script instead. Nothing here is read from a global once a
-- script runs.
--
-- server/LUA.md lists the faults of the interpreter that this chunk keeps scripts away from.

local native = native

local assert, error, ipairs, next, pairs, rawget, rawset, select, tonumber, tostring, type, unpack =
  assert, error, ipairs, next, pairs, rawget, rawset, select, tonumber, tostring, type, unpack
local getmetatable, setmetatable, setfenv, pcall, xpcall, collectgarbage =
  getmetatable, setmetatable, setfenv, pcall, xpcall, collectgarbage
local loadstring, newproxy, gcinfo = loadstring, newproxy, gcinfo
local sethook, getinfo = debug.sethook, debug.getinfo
local byte, match = string.byte, string.match
local concat = table.concat
local floor, ceil = math.floor, math.ceil

local STEP = 10000             -- instructions between two looks at the clock and the memory
local CATCHES = 100            -- caught errors between two looks
local MAX_STRING = 512 * 1024 * 1024
local MAX_PATTERN = 16 * 1024  -- matching recurses for each item of a pattern
local MAX_COROUTINES = 10000
local MAX_RESULTS = 8000       -- the stack of a C function
local MAX_LIST = 2 ^ 27        -- a longer list has holes, and the C library would visit each
local MAX_HANDLERS = 200       -- how often the handler of xpcall gets its own error
local LITTLE = 1024 * 1024     -- so many bytes can wait for the next regular look
local SHORT = 256              -- so many bytes or elements take the C library a moment
local ESCAPE = 27              -- begins a compiled chunk

-- Errors.

local current_script

-- Where a script is that called a function of this chunk as its last act, and so left no frame.
local function last_frame()
  local last = 0
  for line in pairs(getinfo(current_script, 'L').activelines) do
    if line > last then last = line end
  end
  local info = getinfo(current_script, 'S')
  return {source = info.source, short_src = info.short_src, currentline = last}
end

local function user_frame()
  local level = 2
  while true do
    local info = getinfo(level, 'Sl')
    if not info then return current_script and last_frame() end
    if info.what ~= 'C' and info.what ~= 'tail' and info.source ~= '=prelude' then return info end
    level = level + 1
  end
end

local function place(message)
  local text = match(message, '^prelude:%d+: (.*)$')
  if not text then return message end
  local frame = user_frame()
  if not frame then return text end
  return frame.short_src .. ':' .. frame.currentline .. ': ' .. text
end

local function placed(e)
  if type(e) == 'string' then return place(e) end
  return e
end

-- Stopping scripts.

local tick = native.tick
local is_stopped = false

local function stopped()
  error('stopped', 0)
end

-- Ends the script if the node wants that.
local function look(used_bytes)
  local frame = user_frame()
  local why = tick(used_bytes, frame and frame.source, frame and frame.currentline)
  if why then
    -- From now on each instruction fails, so that no pcall catches it for good.
    is_stopped = true
    sethook(stopped, '', 1)
    error(why, 0)
  end
end

local exceeded = native.exceeded

-- Raises the error for a limit that Redis does not have. The node discards the script's changes.
local function limit_error(why)
  exceeded(why)
  error(why)
end

local function watch()
  look(gcinfo() * 1024)
end

-- Between two regular looks a script may have twice its limit: a new string needs a buffer, too.
local function reserve(bytes)
  local used = gcinfo() * 1024 + bytes
  if used > LITTLE then look(used / 2) end
end

local function watch_soon()
  sethook(watch, '', STEP)
  reserve(0)
end

-- A few instructions can take any amount of memory, so the collector looks, too. It runs a whole
-- cycle whenever the memory has doubled, and then calls the finalizer of an unreachable sentinel.

local sentinels = newproxy(true)
local armed = setmetatable({}, {__mode = 'v'})
local in_java = {}

local function arm()
  if not armed[1] then
    armed[1] = newproxy(sentinels)
    local _, _, _, _, _, _, _, _ -- a copy left on the stack would keep it alive
  end
end

getmetatable(sentinels).__gc = function()
  local interrupted = not is_stopped and gcinfo() * 1024 > LITTLE and getinfo(2, 'f')
  if interrupted then
    -- An error must not unwind a Java frame.
    if in_java[interrupted.func] then sethook(watch_soon, '', 1) else reserve(0) end
  end
  arm()
end

for _, functions in ipairs({native, native.bit, native.cjson, native.cmsgpack, native.struct}) do
  for _, f in pairs(functions) do in_java[f] = true end
end

collectgarbage('setstepmul', 0)
arm()

-- Fails where the stack has no room for the finalizer. A Java function calls it first.
local function probe(depth)
  if depth > 0 then probe(depth - 1) end
end

native.set_probe(function() probe(2) end)

local catches = 0

-- Must follow wherever an error is caught. It may have come from a stopped coroutine, or from a call
-- of the hook or the finalizer on a full stack.
local function caught()
  if is_stopped then
    sethook(stopped, '', 1)
    stopped()
  end
  catches = catches + 1
  if catches > CATCHES or not armed[1] then
    look(gcinfo() * 1024 / 2)
    catches = 0
    arm()
  end
end

-- In a strict state, the node is asked before the C library may take long or recurse deeply.
local function ask_first(library, names, is_cheap)
  for _, name in ipairs(native.is_strict and names or {}) do
    local f = library[name]
    library[name] = function(...)
      if not (is_cheap and is_cheap(...)) then watch() end
      return f(...)
    end
  end
end

local function is_short(value)
  return (type(value) ~= 'string' and type(value) ~= 'table') or #value <= SHORT
end

-- Tables that cannot be written.

local protected = {}
local metatables = {}

local function refuse()
  error('Attempt to modify a readonly table')
end

local function refuse_raw()
  error('Attempt to modify a readonly table', 0)
end

local function protect(t)
  local proxy = setmetatable({}, {__index = t, __newindex = refuse})
  protected[proxy] = t
  return proxy
end

local function copy(t)
  local all = {}
  for name, value in pairs(t) do all[name] = value end
  return all
end

local world = {}
local G

-- The globals of what runs now: of scripts, or of functions.
local globals_now

local function expect_table(t, name)
  if type(t) ~= 'table' then
    local got = type(t)
    if got == 'nil' then got = 'no value' end
    error("bad argument #1 to '" .. name .. "' (table expected, got " .. got .. ')')
  end
end

-- A number as the C library sees it: an int, wrapped around. Nil for what is no number.
local function int(value)
  local n = tonumber(value)
  if not n then return nil end
  if not (n > -2 ^ 63 and n < 2 ^ 63) then return 0 end
  n = (n < 0 and ceil(n) or floor(n)) % 2 ^ 32
  return n < 2 ^ 31 and n or n - 2 ^ 32
end

-- The base library.

for _, name in ipairs({'assert', 'error', 'gcinfo', 'ipairs', 'rawequal', 'select', 'tonumber',
    'tostring', 'type', '_VERSION'}) do
  world[name] = _G[name]
end

function world.unpack(...)
  local t, first, last = ...
  if type(t) ~= 'table' or (first == nil and last == nil) then return unpack(...) end
  first, last = int(first == nil and 1 or first), int(last == nil and #t or last)
  if not first or not last then return unpack(...) end
  if last - first >= MAX_RESULTS then error('too many results to unpack') end
  return unpack(t, first, last)
end

-- The pace of the collector bounds the memory, so scripts only seem to change it.
local pause, step_multiplier

function world.collectgarbage(option, value)
  local before = 0
  local name = type(option) == 'string' and match(option, '^[^%z]*') -- C ends a name at a zero
  if value ~= nil and not int(value) then
    return collectgarbage(option, value) -- fails
  elseif name == 'setpause' then
    before, pause = pause, int(value or 0)
  elseif name == 'setstepmul' then
    before, step_multiplier = step_multiplier, int(value or 0)
  elseif name ~= 'stop' and name ~= 'restart' then
    return collectgarbage(option, value)
  end
  return before
end

function world.next(t, key)
  expect_table(t, 'next')
  return next(protected[t] or t, key)
end

local world_next = world.next

function world.pairs(t)
  if protected[t] then return world_next, t, nil end
  expect_table(t, 'pairs')
  return next, t, nil
end

function world.rawget(t, key)
  expect_table(t, 'rawget')
  return rawget(protected[t] or t, key)
end

function world.rawset(t, key, value)
  if protected[t] then refuse_raw() end
  expect_table(t, 'rawset')
  return rawset(t, key, value)
end

local string_metatable

function world.getmetatable(value)
  if value ~= nil and protected[value] then return metatables[value] end
  if type(value) == 'string' then return string_metatable end
  return getmetatable(value)
end

function world.setmetatable(t, meta)
  if t ~= nil and protected[t] then refuse_raw() end
  return setmetatable(t, meta)
end

local function protected_result(ok, ...)
  if not ok then
    caught()
    local e = ...
    if type(e) == 'string' then return false, place(e) end
    local text = type(e) == 'table' and rawget(e, 'err')
    if type(text) == 'string' then return false, text end
  end
  return ok, ...
end

function world.pcall(...)
  local count = select('#', ...)
  if count == 0 then error("bad argument #1 to 'pcall' (value expected)") end
  if count > MAX_RESULTS then reserve(0) end
  return protected_result(pcall(...))
end

-- The handler runs when the stack is unwound: at the place of the error, hooks may be off.
local function handled(handler, ok, ...)
  if ok then return ok, ... end
  local e = ...
  for _ = 1, type(handler) == 'function' and MAX_HANDLERS or 0 do
    caught()
    ok, e = pcall(handler, e)
    if ok then return false, e end
  end
  caught()
  return false, 'error in error handling'
end

function world.xpcall(f, ...)
  if select('#', ...) == 0 then error("bad argument #2 to 'xpcall' (value expected)") end
  return handled((...), xpcall(f, placed))
end

local function as_text(chunk)
  if byte(chunk, 1) == ESCAPE then return ' ' .. chunk end
  return chunk
end

local guarded = native.guarded

local function compile(chunk, name)
  local f, e = loadstring(as_text(chunk), name)
  caught()
  local safer = f and guarded(chunk)
  if safer then
    f, e = loadstring(safer, name)
    caught()
  end
  if f then return setfenv(f, globals_now) end
  return nil, e
end

function world.loadstring(chunk, name)
  if type(chunk) == 'number' then chunk = tostring(chunk) end
  if type(chunk) ~= 'string' then
    error("bad argument #1 to 'loadstring' (string expected, got "
        .. (chunk == nil and 'no value' or type(chunk)) .. ')')
  end
  return compile(chunk, name or chunk)
end

function world.load(reader, name)
  if type(reader) ~= 'function' then
    error("bad argument #1 to 'load' (function expected, got "
        .. (reader == nil and 'no value' or type(reader)) .. ')')
  end
  -- No code of the script runs while the parser does.
  local pieces = {}
  while true do
    local ok, piece = pcall(reader)
    caught()
    if not ok then return nil, placed(piece) end
    if piece == nil or piece == '' then return compile(concat(pieces), name or '=(load)') end
    if type(piece) ~= 'string' and type(piece) ~= 'number' then
      return nil, place('prelude:0: reader function must return a string')
    end
    pieces[#pieces + 1] = piece
  end
end

ask_first(world, {'collectgarbage', 'load', 'loadstring'})

-- Strings: what could grow or recurse without an instruction of Lua is bounded.

local strings = copy(string)

do
  local rep, gsub, find, gmatch = string.rep, string.gsub, string.find, string.gmatch

  local function check_pattern(pattern)
    if type(pattern) == 'string' and #pattern > MAX_PATTERN then
      limit_error('malformed pattern (too long)')
    end
  end

  function strings.rep(text, n)
    local count = int(n)
    if not count or (type(text) ~= 'string' and type(text) ~= 'number') then return rep(text, n) end
    local length = #tostring(text)
    if length == 0 then return '' end
    if length * tonumber(n) > MAX_STRING then limit_error('resulting string too large') end
    return rep(text, count)
  end

  function strings.gsub(text, pattern, ...)
    check_pattern(pattern)
    return gsub(text, pattern, ...)
  end

  function strings.find(text, pattern, ...)
    local _, is_plain = ...
    if not is_plain then check_pattern(pattern) end
    return find(text, pattern, ...)
  end

  function strings.match(text, pattern, ...)
    check_pattern(pattern)
    return match(text, pattern, ...)
  end

  function strings.gmatch(text, pattern)
    check_pattern(pattern)
    return gmatch(text, pattern)
  end

  strings.gfind = strings.gmatch
end

ask_first(strings, {'dump', 'gfind', 'gmatch', 'gsub', 'match', 'rep'})
ask_first(strings, {'format', 'lower', 'reverse', 'upper'}, is_short)
ask_first(strings, {'find'}, function(text, _, _, is_plain) return is_plain and is_short(text) end)
world.string = protect(strings)

-- SourceGuard's additions find what they need among the methods of strings, which no variable of
-- a script can hide.
local guard = newproxy(true)
getmetatable(guard).__concat = function(_, right)
  if type(right) == 'string' and #right > LITTLE then reserve(0) end
  return right
end
getmetatable(guard).__metatable = false
getmetatable('').__index =
  setmetatable(copy(strings), {__index = {__guard = guard, __select = select}})
string_metatable = protect({__index = world.string})

-- Tables.

local tables = copy(table)

do
  local insert, remove, sort, foreachi = table.insert, table.remove, table.sort, table.foreachi

  local function check_list(t, from)
    if type(t) == 'table' and #t - (int(from) or 1) > MAX_LIST then
      limit_error('too many elements to move')
    end
  end

  function tables.insert(t, ...)
    if t ~= nil and protected[t] then refuse_raw() end
    if select('#', ...) > 1 then check_list(t, (...)) end
    return insert(t, ...)
  end

  function tables.remove(t, ...)
    if t ~= nil and protected[t] then refuse_raw() end
    if ... ~= nil then check_list(t, 1) end
    return remove(t, ...)
  end

  function tables.sort(...)
    check_list((...))
    return sort(...)
  end

  function tables.foreachi(...)
    check_list((...))
    return foreachi(...)
  end
end

ask_first(tables, {'foreach', 'foreachi', 'sort'})
ask_first(tables, {'insert', 'remove'}, function(t, position, ...)
  return is_short(t) and (select('#', ...) == 0 or (int(position) or 1) > 0)
end)
world.table = protect(tables)

-- Mathematics. After randomseed, the random numbers are those of Redis.

local mathematics = copy(math)
local random = native.random

function mathematics.random(...)
  local count = select('#', ...)
  local r = random()
  if count == 0 then return r end
  if count > 2 then error('wrong number of arguments') end
  local low, high = 1, nil
  if count == 1 then high = ... else low, high = ... end
  for i, bound in ipairs(count == 1 and {high} or {low, high}) do
    if not tonumber(bound) then
      error("bad argument #" .. i .. " to 'random' (number expected, got " .. type(bound) .. ')')
    end
  end
  low, high = floor(tonumber(low)), floor(tonumber(high))
  if low > high then
    error('bad argument #' .. count .. " to 'random' (interval is empty)")
  end
  return floor(r * (high - low + 1)) + low
end

mathematics.randomseed = native.randomseed
world.math = protect(mathematics)

-- Coroutines: each has a hook of its own.

local coroutines = 0

do
  local create, resume = coroutine.create, coroutine.resume

  local function watched(f)
    coroutines = coroutines + 1
    if coroutines > MAX_COROUTINES then limit_error('too many coroutines') end
    local co = create(f)
    sethook(co, watch, '', STEP)
    return co
  end

  local function unwrapped(ok, ...)
    if ok then return ... end
    caught()
    error((...))
  end

  local function resumed(ok, ...)
    if not ok then caught() end
    return ok, ...
  end

  local all = copy(coroutine)
  all.create = watched

  function all.resume(...)
    return resumed(resume(...))
  end

  function all.wrap(f)
    local co = watched(f)
    return function(...) return unwrapped(resume(co, ...)) end
  end

  ask_first(all, {'create', 'wrap'})
  world.coroutine = protect(all)
end

-- Redis.

local redis = {
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
  REDIS_VERSION = native.version, REDIS_VERSION_NUM = native.version_number,
}

do
  for _, name in ipairs({'call', 'pcall', 'sha1hex', 'log', 'setresp', 'set_repl', 'acl_check_cmd'}) do
    redis[name] = native[name]
  end

  local function one_string(...)
    return select('#', ...) == 1 and type((...)) == 'string'
  end

  function redis.error_reply(...)
    if not one_string(...) then return {err = 'ERR wrong number or type of arguments'} end
    local text = ...
    if byte(text, 1) == 45 then text = strings.sub(text, 2) end
    if not strings.find(text, ' ', 1, true) then text = 'ERR ' .. text end
    return {err = text}
  end

  function redis.status_reply(...)
    if not one_string(...) then return {err = 'ERR wrong number or type of arguments'} end
    return {ok = (...)}
  end

  function redis.replicate_commands() return true end

  -- Without a debugger both do nothing.
  function redis.breakpoint() return false end
  function redis.debug() end
end

world.redis = protect(redis)
world.server = world.redis -- its name in Valkey

-- The libraries in Java.

local function library(functions, more)
  for name, value in pairs(more or {}) do functions[name] = value end
  return functions
end

local cjson = library(native.cjson, {_NAME = 'cjson', _VERSION = '2.1.0', null = native.null})
protected[native.array_metatable] = {__is_cjson_array = true}
setmetatable(native.array_metatable, {__index = {__is_cjson_array = true}, __newindex = refuse})
function cjson.new() return copy(cjson) end
world.cjson = protect(cjson)
world.cmsgpack = protect(library(native.cmsgpack, {
  _NAME = 'cmsgpack',
  _VERSION = 'lua-cmsgpack 0.4.0',
  _COPYRIGHT = 'Copyright (C) 2012, Salvatore Sanfilippo',
  _DESCRIPTION = 'MessagePack C implementation for Lua',
}))
world.bit = protect(library(native.bit))
world.struct = protect(library(native.struct))
world.os = protect({clock = native.clock})

-- The globals.

local function missing(_, name)
  error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'")
end

setmetatable(world, {__index = missing})
G = protect(world)
metatables[G] = protect({__index = missing})
world._G = G

local function failure(e)
  local frame = user_frame()
  local text, of_command
  if type(e) == 'table' then
    text, of_command = rawget(e, 'err'), rawget(e, 'ignore_error_stats_update') == true
    if type(text) ~= 'string' then text = 'ERR unknown error' end
  else
    text = 'ERR ' .. place(tostring(e))
  end
  return {text, frame and frame.source, frame and frame.currentline, of_command}
end

-- Functions of libraries. Their globals are another proxy, `F`: behind it is, while a library is
-- loaded, only what registers functions and logs; later all that scripts have, but KEYS and ARGV.

local libraries, library_count = {}, 0
local MAX_LIBRARIES = 1000
local registered

local function refuse_registration(text)
  error({err = 'ERR ' .. text})
end

local function register(name, callback, description, flags)
  if match(name, '^[%w_]+$') == nil then
    refuse_registration('Library names can only contain letters, numbers, or underscores(_) and must'
        .. ' be at least one character long')
  end
  for _, each in ipairs(registered) do
    if strings.lower(each.name) == strings.lower(name) then
      refuse_registration('Function already exists in the library')
    end
  end
  registered[#registered + 1] =
    {name = name, callback = callback, description = description, flags = flags}
end

local FLAGS = {['no-writes'] = true, ['allow-oom'] = true, ['allow-stale'] = true,
  ['no-cluster'] = true, ['allow-cross-slot-keys'] = true}

local function checked_flags(flags)
  if type(flags) ~= 'table' then
    refuse_registration('flags argument to redis.register_function must be a table representing'
        .. ' function flags')
  end
  local all = {}
  for _, flag in next, protected[flags] or flags do
    if not FLAGS[flag] then refuse_registration('unknown flag given') end
    all[#all + 1] = flag
  end
  return all
end

local function expect_string(value, what)
  if type(value) ~= 'string' and type(value) ~= 'number' then
    refuse_registration(what .. ' argument given to redis.register_function must be a string')
  end
  return tostring(value)
end

local function register_named(arguments)
  if type(arguments) ~= 'table' then
    refuse_registration('calling redis.register_function with a single argument is only applicable'
        .. ' to Lua table (representing named arguments).')
  end
  local name, callback, description, flags
  for key, value in next, protected[arguments] or arguments do
    if type(key) ~= 'string' and type(key) ~= 'number' then
      refuse_registration('named argument key given to redis.register_function is not a string')
    elseif key == 'function_name' then
      name = expect_string(value, 'function_name')
    elseif key == 'description' then
      description = expect_string(value, 'description')
    elseif key == 'callback' then
      if type(value) ~= 'function' then
        refuse_registration('callback argument given to redis.register_function must be a function')
      end
      callback = value
    elseif key == 'flags' then
      flags = checked_flags(value)
    else
      refuse_registration('unknown argument given to redis.register_function')
    end
  end
  if not name then
    refuse_registration('redis.register_function must get a function name argument')
  end
  if not callback then
    refuse_registration('redis.register_function must get a callback argument')
  end
  register(name, callback, description, flags)
end

local function register_function(...)
  if not registered then
    refuse_registration('redis.register_function can only be called on FUNCTION LOAD command')
  end
  local count = select('#', ...)
  if count == 1 then return register_named((...)) end
  if count ~= 2 then
    refuse_registration('wrong number of arguments to redis.register_function')
  end
  local name, callback = ...
  if type(name) ~= 'string' and type(name) ~= 'number' then
    refuse_registration('first argument to redis.register_function must be a string')
  end
  if type(callback) ~= 'function' then
    refuse_registration('second argument to redis.register_function must be a function')
  end
  register(tostring(name), callback)
end

local function bare(names)
  local all = {}
  for _, name in ipairs(names) do all[name] = redis[name] end
  return all
end

local loading_redis = bare({'log', 'LOG_DEBUG', 'LOG_VERBOSE', 'LOG_NOTICE', 'LOG_WARNING',
  'REDIS_VERSION', 'REDIS_VERSION_NUM'})
loading_redis.register_function = register_function
setmetatable(loading_redis, {__index = missing})

local running_redis = copy(redis)
for _, name in ipairs({'replicate_commands', 'breakpoint', 'debug'}) do running_redis[name] = nil end

local loading = setmetatable({redis = protect(loading_redis)}, {__index = missing})
loading.server = loading.redis
local running = copy(world)
running.redis = protect(running_redis)
running.server = running.redis
setmetatable(running, {__index = missing})

local behind_F = running
local F = setmetatable({}, {__index = function(_, name) return behind_F[name] end, __newindex = refuse})
protected[F] = running
metatables[F] = protect({__index = missing})
running._G = F

-- Nothing of the state's own globals is needed any more.
local globals, names = _G, {}
for name in pairs(globals) do names[#names + 1] = name end
for _, name in ipairs(names) do globals[name] = nil end

-- Calls a function under the watch. Answers true, whether the state may be used again, and its value;
-- or false, whether it may, a text, where it failed, and whether that was the error of a command.
local function watched(script, environment, call)
  coroutines, catches = 0, 0
  current_script = script
  globals_now = environment
  pause, step_multiplier = 200, 200
  arm()
  sethook(watch, '', STEP)
  local ok, result = xpcall(call, failure)
  sethook()
  local reusable = coroutines == 0
  if ok then return true, reusable, result end
  return false, reusable, unpack(result, 1, 4)
end

--- Runs a compiled script; answers what `watched` answers.
local function run(script, keys, arguments)
  world.KEYS, world.ARGV = keys, arguments
  setfenv(script, G)
  local ok, reusable, result, source, line, of_command = watched(script, G, script)
  world.KEYS, world.ARGV = nil, nil
  return ok, reusable, result, source, line, of_command
end

local function loaded(id, list)
  if library_count >= MAX_LIBRARIES and not libraries[id] then libraries, library_count = {}, 0 end
  local callbacks = {}
  for _, each in ipairs(list) do
    callbacks[each.name] = each.callback
    each.callback = nil
  end
  if not libraries[id] then library_count = library_count + 1 end
  libraries[id] = callbacks
end

--- Runs the compiled code of a library; answers what `watched` answers, the value being a list of the
--- functions that it registered: name, description, flags.
local function load_library(code, id)
  local list = {}
  registered, behind_F = list, loading
  setfenv(code, F)
  local ok, reusable, result, source, line = watched(code, F, code)
  registered, behind_F = nil, running
  if not ok then return ok, reusable, result, source, line end
  loaded(id, list)
  return ok, reusable, list
end

--- Calls a function of a library that was loaded; answers what `watched` answers.
local function call_function(id, name, keys, arguments)
  local f = libraries[id][name]
  return watched(f, F, function() return f(keys, arguments) end)
end

return run, load_library, call_function
