package dev.rondo.server.fuzz;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.redis.lua.LimitedScripts;
import dev.rondo.server.redis.lua.LuaData;
import dev.rondo.server.redis.lua.LuaOutcome;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Scripts that call whatever a script can reach, with extreme arguments. The input chooses the
 * functions, their arguments, and where the calls stand.
 */
final class ScriptTarget implements FuzzTarget {
  private static final int MAX_CALLS = 8;
  private static final int MAX_ARGUMENTS = 5;

  /** The fuzzer finds the functions as a script would, so it covers new ones, too. */
  private static final String FUNCTIONS =
      """
      local names = {}
      for name, value in pairs(_G) do
        if type(value) == 'function' then names[#names + 1] = name end
        if type(value) == 'table' and value ~= _G then
          for inner, f in pairs(value) do
            if type(f) == 'function' then names[#names + 1] = name .. '.' .. inner end
          end
        end
      end
      table.sort(names)
      return names
      """;

  /** A script gets those that it names: compiling all takes longer than most calls. */
  private static final List<String> HELPERS =
      """
      list(n, v) local t = {} for i = 1, n do t[i] = v or i end return t
      nested(n) local t = {} for i = 1, n do t = {t} end return t
      cycle() local t = {} t[1], t.a, t.map = t, t, t return setmetatable(t, t)
      holes() local t = {1, 2, 3} for i = 0, 29 do t[3 * 2 ^ i] = 1 end return t
      magic(f) return setmetatable({}, {__index = f, __newindex = f, __call = f, __concat = f, \
      __tostring = f, __lt = f, __eq = f, __mode = 'kv'})
      deep(n, f) if n == 0 then return f() end return pcall(deep, n - 1, f)
      high(n, f) if n == 0 then return f() end return (high(n - 1, f))
      many(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, ...) return ...\
      """
          .lines()
          .toList();

  /** No pattern here backtracks much: as in Redis, a single match cannot be interrupted. */
  private static final List<String> VALUES =
      """
      r
      ARGV[1]:gsub('[*+?-]', '')
      nil
      true
      false
      0
      -0
      1
      -1
      -2
      2
      0.5
      37
      255
      7999
      8000
      2^20
      2^26
      2^31-2
      2^31-1
      2^31
      -2^31
      -2^31-1
      2^32-2
      2^32+1
      -2^32+2^30
      2^53
      2^63
      -2^63
      1e308
      1/0
      -1/0
      0/0
      ''
      'a'
      '#'
      '\\0'
      '\\255\\r\\n'
      '2147483647'
      '-0x7fffffff'
      'on'
      'stop'
      'step'
      'collect'
      'setpause\\0'
      'setstepmul'
      '%'
      '%99.99f%99.99e%c%x'
      '%s%q%s%q'
      '%0%0%1%9'
      '%b'
      '%f['
      '[^'
      '()(.)%1'
      '^.-$'
      ('('):rep(300)
      ('a?'):rep(5)
      ('x?'):rep(8000)..'.?'
      ('.?'):rep(9000)
      ('%0'):rep(2^14)
      ('b'):rep(2^13)
      ('\\1'):rep(2^16)
      ('['):rep(5000)..(']'):rep(5000)
      '['..('1,'):rep(2^14)..'1]'
      '{"a":[],"b":"\\\\ud800\\\\u0000","c":1e999}'
      ('\\145'):rep(5000)
      '\\221\\255\\255\\255\\255'
      '\\219\\127\\255\\255\\255'
      '\\129\\192\\1'
      'c2147483647'
      '>!2147483647i32'
      'Ic0sc0'
      'i0!8xd'
      'return ...'
      'return '..('('):rep(300)
      'local s = ... return s'..('..s'):rep(100)
      'return [==['
      '\\27Lua'
      string.dump(many)
      {}
      {1, 2, 3}
      {err = 1, ok = {}, double = 0/0}
      {[2^31-1] = 1}
      {[-2^31] = 1, [0.5] = 1, [true] = 1}
      list(9000)
      list(3000, ('c'):rep(2^16))
      nested(1001)
      nested(9000)
      cycle()
      holes()
      magic(error)
      magic(function(t) return t.x end)
      magic(coroutine.yield)
      _G
      string
      getmetatable('')
      cjson.null
      many
      error
      pcall
      unpack
      string.rep
      redis.call
      cjson.encode
      collectgarbage
      coroutine.yield
      coroutine.running()
      coroutine.create(many)
      function() return true end
      function() while true do end end
      function() collectgarbage() return 'r = r ' end
      function(s) s = tostring(s) while true do s = s .. s end end
      unpack(list(7900))\
      """
          .lines()
          .toList();

  /**
   * Where a call stands, for each value of a byte. The expensive places are rare: a coroutine needs
   * a new interpreter afterwards, and a handler that fails runs 200 times. The last two bring the
   * stacks of C and of Lua to each depth near their ends.
   */
  private static final List<String> PLACES =
      Stream.of(
              nCopies(46, "r = select(2, pcall(function() return %s end))"),
              nCopies(46, "r = {pcall(function() return %s end)}"),
              nCopies(46, "r = %s"),
              nCopies(32, "pcall(function() r = (%s)() end)"),
              nCopies(32, "pcall(string.gsub, 'ab', '.', function() return %s end)"),
              nCopies(
                  12, "pcall(function() local t = {} for i = 1, 30 do t[i] = {%s} end r = t end)"),
              nCopies(
                  10,
                  "r = select(2, coroutine.resume(coroutine.create(function() return %s end)))"),
              nCopies(6, "xpcall(error, function() r = %s end)"),
              atDepths(190, 200, "deep(%d, function() return %%s end)"),
              atDepths(16370, 16384, "pcall(high, %d, function() return %%s end)"))
          .flatMap(List::stream)
          .toList();

  private final LimitedScripts scripts = new LimitedScripts(2 << 20, 30);
  private final List<LuaData> functions =
      ((LuaData.Table) ((LuaOutcome.Returned) scripts.run(FUNCTIONS)).value()).list();

  @Override
  public List<byte[]> seeds() {
    Random random = new Random(1);
    List<byte[]> seeds = new ArrayList<>();
    for (int function = 0; function < functions.size(); function++) {
      byte[] rest = new byte[2 + MAX_ARGUMENTS];
      random.nextBytes(rest);
      seeds.add(Inputs.of(function, rest));
    }
    return seeds;
  }

  @Override
  public void run(byte[] input) {
    ByteArrayInputStream choices = new ByteArrayInputStream(input);
    StringBuilder script = new StringBuilder();
    for (int calls = 0; calls < MAX_CALLS && choices.available() > 0; calls++) {
      LuaData function = choose(functions, choices);
      String place = choose(PLACES, choices);
      List<String> arguments = new ArrayList<>();
      for (int left = next(choices) % (MAX_ARGUMENTS + 1); left > 0; left--) {
        arguments.add(choose(VALUES, choices));
      }
      script.append(place.replace("%s", function + "(" + String.join(", ", arguments) + ")"));
      script.append(";\n");
    }
    LuaOutcome outcome = scripts.run(withHelpers(script.toString()), Bytes.text(input));
    if (outcome instanceof LuaOutcome.Failed failed) {
      assertThat(failed.error()).as(script::toString).doesNotContain("java.");
    } else if (((LuaOutcome.Returned) outcome).value() instanceof LuaData.Str text) {
      assertThat(text.toString()).as(script::toString).doesNotContain("ERR java.");
    }
    assertThat(scripts.run("return #cjson.encode({string.rep('a', 2), rawget(_G, 'r')})"))
        .as(script::toString)
        .isEqualTo(new LuaOutcome.Returned(LuaData.of(6)));
  }

  private static List<String> atDepths(int least, int most, String place) {
    return IntStream.rangeClosed(least, most).mapToObj(place::formatted).toList();
  }

  private static String withHelpers(String calls) {
    StringBuilder script = new StringBuilder("local r\n");
    for (String helper : HELPERS) {
      if (calls.contains(helper.substring(0, helper.indexOf('(')))) {
        script.append("local function ").append(helper).append(" end\n");
      }
    }
    return script.append(calls).append("return r").toString();
  }

  private static <T> T choose(List<T> all, ByteArrayInputStream choices) {
    return all.get(next(choices) % all.size());
  }

  /** After the end of the input the first of each list is chosen, which is cheap. */
  private static int next(ByteArrayInputStream choices) {
    return Math.max(0, choices.read());
  }

  @Override
  public void close() {
    scripts.close();
  }
}
