import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.RedisHttpSessionConfiguration;
import org.springframework.session.data.redis.config.annotation.web.http.RedisIndexedHttpSessionConfiguration;

/**
 * The load of scripts/dev/benchmark spring-session: three applications, each with one shared connection.
 *
 * <p>Each line of the input is a round: SECONDS RATE default|indexed PORT NODES. A RATE of 0 is
 * the highest. The answer is a line: web requests, web requests per second, and errors.
 */
public final class SpringLoad {
  private static final int APPLICATIONS = 3;
  private static final int THREADS = 32;
  private static final int TOUCHES = 17;
  private static final int SHOWN_ERRORS = 3;

  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicLong turns = new AtomicLong();
  private final long firstTurnNanos = System.nanoTime();
  private final int fixedRate;
  private volatile boolean isOver;

  private SpringLoad(int fixedRate) {
    this.fixedRate = fixedRate;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      List<AnnotationConfigApplicationContext> applications = new ArrayList<>();
      for (int i = 0; i < APPLICATIONS; i++) {
        int port = Integer.parseInt(words[3]) + i % Integer.parseInt(words[4]);
        applications.add(application(words[2].equals("indexed"), port));
      }
      SpringLoad load = new SpringLoad(Integer.parseInt(words[1]));
      String answer = load.round(applications, Integer.parseInt(words[0]));
      applications.forEach(AnnotationConfigApplicationContext::close);
      System.out.println(answer);
    }
  }

  private static AnnotationConfigApplicationContext application(boolean isIndexed, int port) {
    var context = new AnnotationConfigApplicationContext();
    context.registerBean(
        LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", port));
    context.register(
        isIndexed ? RedisIndexedHttpSessionConfiguration.class : RedisHttpSessionConfiguration.class);
    context.refresh();
    return context;
  }

  private String round(List<AnnotationConfigApplicationContext> applications, int seconds)
      throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      SessionRepository<?> sessions = applications.get(i % APPLICATIONS).getBean(SessionRepository.class);
      threads.add(new Thread(() -> serve(sessions)));
    }
    threads.forEach(Thread::start);
    TimeUnit.SECONDS.sleep(1); // connecting does not count
    long before = requests.get();
    long began = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    long rate = Math.round((requests.get() - before) * 1e9 / (System.nanoTime() - began));
    isOver = true;
    for (Thread thread : threads) {
      thread.join();
    }
    return requests + " " + rate + " " + errors;
  }

  private void serve(SessionRepository<?> sessions) {
    while (!isOver) {
      try {
        visit(sessions);
      } catch (RuntimeException e) {
        if (errors.incrementAndGet() <= SHOWN_ERRORS) {
          System.err.println(e + ": " + e.getCause());
        }
      }
    }
  }

  /** The form, the login, some pages, and the logout. */
  private <S extends Session> void visit(SessionRepository<S> sessions) {
    awaitTurn();
    S session = sessions.createSession();
    session.setAttribute("csrf", randomBytes(200));
    respond(sessions, session);

    awaitTurn();
    session = sessions.findById(session.getId());
    String id = session.changeSessionId();
    session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "user-" + id);
    session.setAttribute("context", randomBytes(1600));
    respond(sessions, session);

    for (int i = 0; i < TOUCHES && !isOver; i++) {
      awaitTurn();
      respond(sessions, sessions.findById(id));
    }
    awaitTurn();
    sessions.deleteById(id);
    requests.incrementAndGet();
  }

  /** At a fixed rate, waits until the next web request is due. */
  private void awaitTurn() {
    if (fixedRate > 0) {
      long dueNanos = firstTurnNanos + turns.getAndIncrement() * 1_000_000_000L / fixedRate;
      while (dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
    }
  }

  private <S extends Session> void respond(SessionRepository<S> sessions, S session) {
    session.setLastAccessedTime(Instant.now());
    sessions.save(session);
    requests.incrementAndGet();
  }

  private static byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }
}
