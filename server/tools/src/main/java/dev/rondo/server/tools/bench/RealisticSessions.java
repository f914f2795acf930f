package dev.rondo.server.tools.bench;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sessions of invented users, in turns as Spring Security, express-session, PHP and an OpenID
 * Connect client store them. Names, ids and tokens are random, so they compress no better than real
 * ones.
 */
public final class RealisticSessions {
  public static final int MEAN_BYTES = 1850;

  private static final long FIRST_SECOND = 1_800_000_000L;
  private static final String SECURITY = "org.springframework.security.";

  private final RandomGenerator random;
  private int turn;

  public RealisticSessions(RandomGenerator random) {
    this.random = random;
  }

  public byte[] next() {
    String name = word();
    String id = uuid();
    String session =
        switch (turn++ & 3) {
          case 0 -> spring(name, id);
          case 1 -> express(name, id);
          case 2 -> php(name, id);
          default -> openId(name, id);
        };
    return bytes(session);
  }

  /** Has the layout of Java's serialization: long descriptions of classes, and a few values. */
  private String spring(String name, String id) {
    return many(
            3,
            "",
            i ->
                javaClass("java.lang.Long", "value")
                    + javaClass("java.lang.Number")
                    + binary(i < 2 ? 2 : 0))
        + javaClass(SECURITY + "core.context.SecurityContextImpl", "authentication")
        + javaClass(
            SECURITY + "authentication.UsernamePasswordAuthenticationToken",
            "credentials",
            "principal")
        + javaClass(
            SECURITY + "authentication.AbstractAuthenticationToken",
            "authenticated",
            "authorities",
            "details")
        + javaClass("java.util.Collections$UnmodifiableRandomAccessList", "list")
        + javaClass("java.util.ArrayList", "size")
        + javaClass(SECURITY + "core.authority.SimpleGrantedAuthority", "role")
        + (random.nextBoolean() ? "ROLE_CREATOR" : "ROLE_VERIFIED")
        + javaClass(
            SECURITY + "web.authentication.WebAuthenticationDetails", "remoteAddress", "sessionId")
        + address()
        + id
        + javaClass(
            SECURITY + "core.userdetails.User",
            "accountNonExpired",
            "accountNonLocked",
            "credentialsNonExpired",
            "enabled",
            "authorities",
            "password",
            "username")
        + javaClass(SECURITY + "core.userdetails.User$AuthorityComparator")
        + name
        + "@example.com"
        + javaClass(SECURITY + "web.csrf.DefaultCsrfToken", "headerName", "parameterName", "token")
        + "X-CSRF-TOKEN_csrf"
        + uuid();
  }

  private static String javaClass(String name, String... fields) {
    return "sr\0"
        + (char) name.length()
        + name
        + Integer.toHexString(name.hashCode())
        + many(fields.length, "", i -> "L\0" + fields[i] + "t\0Ljava/lang/Object;")
        + "xp";
  }

  private String express(String name, String id) {
    String user =
        "{'id':'%s','name':'%s','email':'%s@example.com','avatar':'https://img.example.com/%s.jpg','bio':'%s'}"
            .formatted(id, name, name, token(16), many(8, " ", _ -> word()));
    String flags = many(16, ",", i -> "'experiment_" + i + "':" + random.nextBoolean());
    String seen =
        many(
            10 + random.nextInt(10),
            ",",
            _ -> "{'post':" + post() + ",'author':'" + word() + "','at':" + second() + "}");
    return "{%s,'csrfSecret':'%s','passport':{'user':%s},'ip':'%s','agent':'%s','flags':{%s},'seen':[%s]}"
        .formatted(cookie(), token(18), user, address(), browser(), flags, seen);
  }

  private String php(String name, String id) {
    return "token|%suser|%sname|%sip|%sagent|%shistory|a:16:{%s}"
        .formatted(
            phpString(token(30)),
            phpString(id),
            phpString(name),
            phpString(address()),
            phpString(browser()),
            many(16, "", this::phpVisit));
  }

  private String phpVisit(int index) {
    String url = phpString("https://example.com/" + word() + "/status/" + post());
    return "i:" + index + ";a:2:{s:3:'url';" + url + "s:4:'time';i:" + second() + ";}";
  }

  private static String phpString(String text) {
    return "s:" + text.length() + ":'" + text + "';";
  }

  private String openId(String name, String id) {
    return "{%s,'access_token':'%s','id_token':'%s','refresh_token':'%s','expires_at':%s}"
        .formatted(cookie(), jwt(name, id), jwt(name, id), token(64), second());
  }

  private String jwt(String name, String id) {
    String header = "{'alg':'RS256','typ':'JWT','kid':'main-2027'}";
    String claims =
        ("{'exp':%s,'iat':%s,'jti':'%s','iss':'https://id.example.com/realms/social','aud':'web',"
                + "'sub':'%s','scope':'openid profile email','email':'%s@example.com','email_verified':true}")
            .formatted(second(), second(), uuid(), id, name);
    return base64(bytes(header)) + "." + base64(bytes(claims)) + "." + token(256);
  }

  private String cookie() {
    return "'cookie':{'originalMaxAge':1800000,'expires':'"
        + Instant.ofEpochSecond(second())
        + "','secure':true,'httpOnly':true,'path':'/','sameSite':'lax'}";
  }

  private String browser() {
    return "Mozilla/5.0 (Linux; Android "
        + random.nextInt(10, 17)
        + ") AppleWebKit/537.36 (KHTML, like Gecko) Chrome/"
        + random.nextInt(130, 155)
        + ".0.0.0 Mobile Safari/537.36";
  }

  private String address() {
    return "203.0.113." + random.nextInt(256);
  }

  private long second() {
    return FIRST_SECOND + random.nextInt(86_400);
  }

  private long post() {
    return random.nextLong(1L << 50);
  }

  private String uuid() {
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }

  private String word() {
    char[] letters = new char[random.nextInt(5, 11)];
    for (int i = 0; i < letters.length; i++) {
      letters[i] = (char) random.nextInt('a', 'z');
    }
    return new String(letters);
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private String binary(int length) {
    return new String(noise(length), StandardCharsets.ISO_8859_1);
  }

  private String token(int length) {
    return base64(noise(length));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** The templates have single quotes, which need no escapes. */
  private static byte[] bytes(String text) {
    return text.replace('\'', '"').getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String many(int count, String separator, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(separator));
  }
}
