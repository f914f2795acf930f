package dev.rondo.compat.apps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RondoCluster;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** Spring Session with Lettuce, set up by its own annotations. */
class SpringSessionTest extends AppTestCase {
  private static final String PRINCIPAL =
      FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

  /** Sessions that are found by their id only. */
  @Configuration
  @EnableRedisHttpSession
  static class Plain {}

  /** Sessions that are found by their principal, too, and whose ends are published. */
  @Configuration
  @EnableRedisIndexedHttpSession(cleanupCron = "* * * * * *")
  static class Indexed {}

  /** Keeps the events of sessions. */
  static final class Events implements ApplicationListener<AbstractSessionEvent> {
    private final Queue<AbstractSessionEvent> seen = new ConcurrentLinkedQueue<>();

    @Override
    public void onApplicationEvent(AbstractSessionEvent event) {
      seen.add(event);
    }

    boolean has(Class<? extends AbstractSessionEvent> type, String sessionId) {
      return seen.stream()
          .anyMatch(event -> type.isInstance(event) && event.getSessionId().equals(sessionId));
    }
  }

  private LettuceConnectionFactory toNode() {
    return new LettuceConnectionFactory(
        new RedisStandaloneConfiguration("127.0.0.1", node().port()),
        LettuceClientConfiguration.builder().commandTimeout(Clients.LONG_TIMEOUT).build());
  }

  private LettuceConnectionFactory toCluster() {
    List<String> nodes =
        cluster().nodes().stream().map(node -> "127.0.0.1:" + node.port()).toList();
    return new LettuceConnectionFactory(
        new RedisClusterConfiguration(nodes),
        LettuceClientConfiguration.builder()
            .commandTimeout(Clients.TIMEOUT)
            .clientResources(Clients.LETTUCE_RESOURCES)
            .clientOptions(Clients.lettuceOptions())
            .build());
  }

  private static AnnotationConfigApplicationContext application(
      Class<?> configuration, LettuceConnectionFactory connections) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.registerBean(LettuceConnectionFactory.class, () -> connections);
    context.registerBean(Events.class, Events::new);
    context.register(configuration);
    context.refresh();
    return context;
  }

  @Test
  void sessionsOnOneNode() {
    try (var context = application(Plain.class, toNode())) {
      aSessionLives(context.getBean(RedisSessionRepository.class));
    }
  }

  @Test
  void indexedSessionsOnOneNode() {
    try (var context = application(Indexed.class, toNode())) {
      RedisIndexedSessionRepository sessions = context.getBean(RedisIndexedSessionRepository.class);
      aSessionLives(sessions);
      sessionsAreFoundByPrincipal(sessions);
    }
  }

  @Test
  void expiriesOfSessionsArePublished() {
    try (var context = application(Indexed.class, toNode())) {
      endsAreTold(
          context.getBean(RedisIndexedSessionRepository.class), context.getBean(Events.class));
    }
  }

  @Test
  void expiriesOfSessionsArePublishedInCluster() {
    try (var context = application(Indexed.class, toCluster())) {
      endsAreTold(
          context.getBean(RedisIndexedSessionRepository.class), context.getBean(Events.class));
    }
  }

  @Test
  void sessionsOnThreeNodes() {
    try (var context = application(Plain.class, toCluster())) {
      RedisSessionRepository sessions = context.getBean(RedisSessionRepository.class);
      aSessionLives(sessions);
      if (Effort.IS_FULL) {
        outlive(cluster(), sessions);
      }
    }
  }

  @Test
  void indexedSessionsOutliveANode() {
    try (var context = application(Indexed.class, toCluster())) {
      RedisIndexedSessionRepository sessions = context.getBean(RedisIndexedSessionRepository.class);
      aSessionLives(sessions);
      sessionsAreFoundByPrincipal(sessions);
      outlive(cluster(), sessions);
    }
  }

  private static <S extends Session> S stored(SessionRepository<S> sessions, String id) {
    S found = sessions.findById(id);
    if (found == null) {
      throw new AssertionError("no session " + id);
    }
    return found;
  }

  private static <S extends Session> void aSessionLives(SessionRepository<S> sessions) {
    S session = sessions.createSession();
    session.setAttribute("cart", List.of("book", "pen"));
    session.setMaxInactiveInterval(Duration.ofMinutes(10));
    sessions.save(session);
    String first = session.getId();

    S again = stored(sessions, first);
    assertThat(again.<List<String>>getAttribute("cart")).containsExactly("book", "pen");
    assertThat(again.getMaxInactiveInterval()).isEqualTo(Duration.ofMinutes(10));
    again.setAttribute("step", 2);
    again.removeAttribute("cart");
    String second = again.changeSessionId();
    sessions.save(again);

    assertThat(sessions.findById(first)).isNull();
    S renamed = stored(sessions, second);
    assertThat(renamed.getAttributeNames()).containsExactly("step");
    assertThat(renamed.<Integer>getAttribute("step")).isEqualTo(2);
    sessions.deleteById(second);
    assertThat(sessions.findById(second)).isNull();
  }

  private static <S extends Session> S loggedIn(
      FindByIndexNameSessionRepository<S> sessions, String principal) {
    S session = sessions.createSession();
    session.setAttribute(PRINCIPAL, principal);
    sessions.save(session);
    return session;
  }

  private static <S extends Session> void sessionsAreFoundByPrincipal(
      FindByIndexNameSessionRepository<S> sessions) {
    S phone = loggedIn(sessions, "ada");
    S desk = loggedIn(sessions, "ada");
    S other = loggedIn(sessions, "bob");
    assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(phone.getId(), desk.getId());

    String changed = phone.changeSessionId();
    sessions.save(phone);
    assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(changed, desk.getId());
    sessions.deleteById(desk.getId());
    assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(changed);
    assertThat(sessions.findByPrincipalName("bob")).containsOnlyKeys(other.getId());
    sessions.deleteById(changed);
    sessions.deleteById(other.getId());
    assertThat(sessions.findByPrincipalName("ada")).isEmpty();
  }

  private static <S extends Session> void endsAreTold(
      FindByIndexNameSessionRepository<S> sessions, Events events) {
    S deleted = loggedIn(sessions, "eve");
    Loss.await("created", () -> events.has(SessionCreatedEvent.class, deleted.getId()));
    sessions.deleteById(deleted.getId());
    Loss.await("deleted", () -> events.has(SessionDeletedEvent.class, deleted.getId()));

    S expiring = sessions.createSession();
    expiring.setAttribute(PRINCIPAL, "eve");
    expiring.setMaxInactiveInterval(Duration.ofSeconds(1));
    sessions.save(expiring);
    Loss.await("expired", () -> events.has(SessionExpiredEvent.class, expiring.getId()));
    assertThat(sessions.findById(expiring.getId())).isNull();
    assertThat(sessions.findByPrincipalName("eve")).isEmpty();
  }

  /** Old sessions keep their contents, and new ones can be made, whichever node is missing. */
  private static <S extends Session> void outlive(
      RondoCluster cluster, SessionRepository<S> sessions) {
    S rolling = sessions.createSession();
    sessions.save(rolling);
    Queue<String> saved = new ConcurrentLinkedQueue<>();
    int rounds =
        Loss.through(
            cluster,
            number -> {
              S session = sessions.createSession();
              session.setAttribute("number", number);
              sessions.save(session);
              saved.add(session.getId());
              S visit = stored(sessions, rolling.getId());
              visit.setAttribute("visits", number + 1);
              sessions.save(visit);
            });
    assertThat(stored(sessions, rolling.getId()).<Integer>getAttribute("visits")).isEqualTo(rounds);
    assertThat(
            saved.stream()
                .map(id -> stored(sessions, id).<Integer>getAttribute("number"))
                .collect(Collectors.toSet()))
        .hasSize(rounds);
  }
}
