package dev.rondo.server.redis.lua;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The faults in {@code server/LUA.md}: a script may fail, and harms nothing else. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("heavy")
final class HostileScriptsTest {
  private static final long MAX_BYTES = 4 << 20;
  private static final String DEEP =
      "local function deep(n, f) if n == 0 then return f() end return pcall(deep, n - 1, f) end ";

  private final LimitedScripts scripts = new LimitedScripts(MAX_BYTES, 2000);

  @AfterEach
  void theNextScriptRuns() {
    assertThat(result("return ('a'):rep(2)")).isEqualTo("aa");
    scripts.close();
  }

  /** The string that a script returns, or its error. */
  private String result(String script, String... arguments) {
    LuaOutcome outcome = scripts.run(script, arguments);
    return outcome instanceof LuaOutcome.Failed failed
        ? failed.error()
        : ((LuaOutcome.Returned) outcome).value().toString();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CVE-2025-46817 | return {unpack({1,2,3}, -2, 2147483647)} | too many results to unpack
          CVE-2025-46817 | return {unpack({1,2,3}, 0, 2147483647)} | too many results to unpack
          CVE-2025-46817 | return {unpack({}, -2^31, 2^31-1)} | too many results to unpack
          CVE-2025-46817 | return {unpack({}, 2^32-2, '2147483647')} | too many results to unpack
          CVE-2025-46817 | return 'n' .. select('#', unpack({}, 2^31-2, 2^31-1)) | n2
          CVE-2025-46817 | return unpack({[-2^31] = 'least'}, -2^31, -2^31) | least
          CVE-2025-46818 | getmetatable('').__index = {} | readonly table
          CVE-2025-46818 | getmetatable('').__index.rep = nil | readonly table
          CVE-2025-46818 | getmetatable(('').__guard).__concat = nil | attempt to index
          CVE-2025-46818 | setmetatable(cjson.null, {}) | table expected
          CVE-2025-46818 | return newproxy(true) | nonexistent global
          CVE-2025-46819 | local e = ('='):rep(2^19) return loadstring('return ['..e..'[long]'..e..']')() | long
          CVE-2025-46819 | local e, s = ('='):rep(2^20), '[' load(function() local p = s s = e return p end) | not enough memory
          CVE-2025-49844 | local n = 0 return select(2, load(function() n = n + 1 collectgarbage() collectgarbage() return ({'return ', '+'})[n] end, ('n'):rep(9))) | [string "nnnnnnnnn"]:1: unexpected symbol
          CVE-2024-46981 | collectgarbage('setpause', 0) collectgarbage('setstepmul', -1) collectgarbage('step', 2^31-1) return 'p' .. collectgarbage('setpause', 1) | p0
          CVE-2024-31449 | return bit.tohex(65535, -2147483648) | 0000FFFF
          CVE-2022-24834 | cjson.encode_sparse_array(false, 0) return cjson.encode({[2^31-1] = 1}) | not enough memory
          CVE-2022-24834 | return cmsgpack.unpack('\\219\\255\\255\\255\\255a') | Missing bytes
          CVE-2022-24735 | rawset(_G, 'redis', {}) | readonly table
          CVE-2022-24736 | setmetatable(_G, nil) | readonly table
          CVE-2022-0543 | return package.loadlib | nonexistent global
          CVE-2021-32626 | local t = {} for i = 1, 7990 do t[i] = 'a' end return 'n' .. #redis.call(unpack(t)) | n7990
          CVE-2021-32626 | cjson.decode_max_depth(2^31-1) cjson.decode(('['):rep(2^20)) | too many nested
          CVE-2020-14147 | return struct.pack('>I2147483648', '10') | integral size overflow
          CVE-2018-11219 | return struct.unpack('bc0', '\\255a') | data string too short
          CVE-2018-11219 | return struct.unpack('i', 'abcd', 2^31) | data string too short
          CVE-2018-11218 | return cmsgpack.unpack(('\\1'):rep(9000)) | stack limit
          CVE-2018-11218 | local t = {} for i = 1, 7990 do t[i] = 1 end return 'n' .. #cmsgpack.pack(unpack(t)) | n7990
          CVE-2015-4335 | return select(2, loadstring(string.dump(function() end))) | unexpected symbol
          CVE-2015-4335 | local t = {string.dump(function() end)} return select(2, load(function() return table.remove(t) end)) | unexpected symbol
          results of struct | return struct.unpack(('b'):rep(9000), ('a'):rep(9000)) | stack limit
          reader after the end | local n = 0 load(function() n = n + 1 end) return 'n' .. n | n1
          missing argument of format | return string.format('%d %s', 1) | bad argument #3
          boolean expression | return tostring((((1 or false) and true) or false)) | true
          metatable of itself | local m = {} m.__newindex = m local t = setmetatable({}, m) t[1] = 'kept' return m[1] | kept
          recursion of C | local function f() return ('a'):gsub('.', f) end f() | stack overflow
          recursion of coroutines | local function f() coroutine.wrap(f)() end f() | stack overflow
          recursion of the parser | return select(2, loadstring('return ' .. ('('):rep(9999))) | too many syntax levels
          recursion of a pattern | return 'n' .. #('a'):rep(8000):match(('a?'):rep(8000)) | n8000
          recursion of a pattern | return ('a'):find(('a?'):rep(2^18)) | pattern (too long)
          invalid order | table.sort({1, 2, 3, 4, 5}, function() return true end) | invalid order function
          empty repetitions | for i = 1, 100 do string.rep('', 2^31-1) end return 'done' | done
          holes | table.insert({}, -2^31, 1) | too many elements
          long number | return bit.tobit(('1'):rep(2^20) .. 'x') | number expected
          """)
  void knownFault(String name, String script, String expected) {
    assertThat(result(script)).as(name).contains(expected);
  }

  /** CVE-2014-5461. Each depth has another distance to the end of the stack. */
  @Test
  void varargFunctionMayMissManyArguments() {
    String names = IntStream.range(0, 120).mapToObj(i -> "a" + i).collect(Collectors.joining(","));
    String script =
        """
        local function f(%s, ...) return a0, a119, select('#', ...), ... end
        local function at(n) if n == 0 then return (f(1)) end return (at(n - 1)) end
        for n = 0, 200 do coroutine.wrap(at)(n) end
        local t = {} for i = 1, 122 do t[i] = i end
        return table.concat({f(unpack(t))}, ' ')
        """
            .formatted(names);
    assertThat(result(script)).isEqualTo("1 120 2 121 122");
    assertThat(result("return loadstring(ARGV[1])()", script)).isEqualTo("1 120 2 121 122");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do s = s .. s end",
        "collectgarbage('stop') collectgarbage('setpause\\0', 1e6) while true do s = s .. s end",
        "while true do pcall(function() s = s .. s end) end",
        "while true do coroutine.resume(coroutine.create(function() s = s .. s end)) end",
        "xpcall(error, function() while true do s = s .. s end end)",
        "for n = 200, 190, -1 do deep(n, function() while true do s = s .. s end end) end",
        "for n = 200, 190, -1 do deep(n, function() for i = 1, calls do t[i] = redis.call(s, i) end end) end s = s:rep(99)",
        "for i = 1, 1e4 do t[i] = s:sub(i) end",
        "for i = 1, 1e4 do t[i] = redis.call(s .. i) end",
        "return loadstring('local s = ... return s' .. ('..s'):rep(120))(s)",
        "return s:rep(400)",
        "return s:rep(-2^32 + 2000)",
        "return string.rep(1234567890, 5e7)",
        "return s:gsub('.+', ('%0'):rep(9999))",
        "return s:gsub('.', {a = s})",
        "for i = 1, 7000 do t[i] = s end return string.format(('%s'):rep(7000), unpack(t))",
        "for i = 1, 7000 do t[-i] = s end return table.concat(t, '', -7000, -1)",
        "for i = 1, 7000 do t[i] = s end return t",
        "for i = 1, 7000 do t[i] = s end return cjson.encode(t)",
        "for i = 1, 7000 do t[i] = s end return redis.call(unpack(t))",
        "for i = 1, 40 do t = {t, t} end return cmsgpack.pack(t)",
        "return cjson.decode('[' .. ('1,'):rep(2^19) .. '1]')",
        "return cmsgpack.unpack(s)",
        "local function f(...) f(...) end f(s:byte(1, 7000))",
      })
  void memoryIsBounded(String script) {
    String locals = "local s, t, calls = ('a'):rep(2^20), {}, %d ".formatted(Effort.of(20, 99));
    assertThat(result(DEEP + locals + script)).contains("not enough memory");
    assertThat(scripts.mostBytes()).isLessThan(4 * MAX_BYTES);
  }

  @Test
  void argumentsDoNotCountAsMemory() {
    String argument = "a".repeat(3 * (int) MAX_BYTES);
    assertThat(result("return redis.call(ARGV[1])[1]", argument)).hasSameSizeAs(argument);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "xpcall(spin, spin)",
        "coroutine.resume(coroutine.create(spin)) return 'survived'",
        "load(spin) return 'survived'",
        "table.sort({1, 2}, spin)",
        "for n = 200, 190, -1 do deep(n, function() while true do pcall(spin) end end) end",
      })
  void killCannotBeAvoided(String script) {
    scripts.killAfter(50);
    assertThat(result(DEEP + "local function spin() while true do end end " + script))
        .isEqualTo("ERR killed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          return 1 .. 2 ..-3 ..2^2 ..#'abcde'..(6 .. 7).. .8 ..1e+1 | 12-345670.810
          return '..' .. "\\".." .. [=[]]..]=] --[[ .. ( ]] .. 'end' .. '\\\\' -- .. ) | ..\"..]]..end\\
          local x return 'a' .. 'b' .. 'c' .. x | local 'x'
          local x return 'a' .. 'b' .. x .. 'c' | local 'x'
          local x return 'a' .. x .. 'b' .. 'c' | local 'x'
          local t = setmetatable({}, {__concat = function(a, b) return '<' .. b .. '>' end}) return 'a' .. t .. 'b' .. 'c' | a<bc>
          local t = {n = 'n'} function t:f(a, b, c, d, e, ...) if a then repeat until a return self.n .. a .. arg.n end end return t:f('a') | na0
          local function f(a, b, c, d, e, ...) return a == 0 and 'end' or f(a - 1) end return f(3) | end
          """)
  void guardedSourceMeansTheSame(String script, String expected) {
    String run = "local f, e = loadstring(ARGV[1]) return e or select(2, pcall(f))";
    assertThat(result(run, script)).contains(expected);
  }
}
