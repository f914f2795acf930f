package dev.rondo.examples.social.day;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Lets users visit the application as its standard input says, one command a line:
 *
 * <pre>
 * open FILE URL ...   new users register at the application, which has these addresses, and log
 *                     in; the file is written when all have
 * hour RATE NAME      so many visits a second from here on
 * mark TEXT           something happens that the picture is to show
 * lose TEXT           likewise, and it is the loss of a data centre
 * night               no visitors until the next hour
 * close               the day is over
 * </pre>
 *
 * Then it prints a report and draws a picture. Arguments: the seconds after which sessions expire,
 * and the file of the picture. Ends with status 1 if a request failed or a session was lost.
 */
final class Day {
  private static final int USERS = 40;

  /** So many users register at the same time. */
  private static final int ARRIVING = 4;

  private final Journal journal = new Journal();
  private final Random random = new Random(1);
  private final Duration sessionTimeout;
  private final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
  private Loss loss = new Loss();
  private List<Visitor> visitors = List.of();
  private ExecutorService visits = Executors.newFixedThreadPool(USERS);
  private double visitsPerSecond;
  private long dueNanos;

  private Day(Duration sessionTimeout) {
    this.sessionTimeout = sessionTimeout;
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    Day day = new Day(Duration.ofSeconds(Integer.parseInt(args[0])));
    Thread reader = new Thread(day::readCommands);
    reader.setDaemon(true);
    reader.start();
    day.run();
    boolean good = day.journal.report(System.out);
    System.out.println(day.loss);
    Files.writeString(Path.of(args[1]), new Picture(day.journal.hours()).toString());
    System.exit(good ? 0 : 1);
  }

  private void readCommands() {
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(commands::add);
    commands.add("close");
  }

  /** Sends a visitor whenever one is due, whether or not earlier ones were answered. */
  private void run() throws IOException, InterruptedException {
    while (true) {
      long wait = visitsPerSecond == 0 ? Long.MAX_VALUE : dueNanos - System.nanoTime();
      String command = commands.poll(wait, TimeUnit.NANOSECONDS);
      if (command == null) {
        long due = dueNanos;
        Visitor visitor = choose();
        visits.execute(() -> visitor.visit(due));
        dueNanos += (long) (1e9 / visitsPerSecond);
      } else if (command.equals("close")) {
        night();
        return;
      } else {
        carryOut(command.split(" ", 2));
      }
    }
  }

  private void carryOut(String[] command) throws IOException, InterruptedException {
    switch (command[0]) {
      case "open" -> open(List.of(command[1].split(" ")));
      case "hour" -> {
        String[] rateAndName = command[1].split(" ", 2);
        journal.begin(rateAndName[1]);
        visitsPerSecond = Double.parseDouble(rateAndName[0]);
        dueNanos = System.nanoTime();
      }
      case "mark" -> journal.mark(command[1]);
      case "lose" -> {
        loss.happens();
        journal.mark(command[1]);
      }
      case "night" -> night();
      default -> throw new IllegalArgumentException("unknown command: " + command[0]);
    }
  }

  private void open(List<String> fileAndApplications) throws IOException, InterruptedException {
    List<String> applications = fileAndApplications.subList(1, fileAndApplications.size());
    loss = new Loss();
    Visitor.World world = new Visitor.World(applications, sessionTimeout, journal, loss);
    visitors = IntStream.range(0, USERS).mapToObj(i -> new Visitor(world, i)).toList();
    journal.begin("users register");
    visits = Executors.newFixedThreadPool(ARRIVING);
    for (Visitor visitor : visitors) {
      visits.execute(visitor::arrive);
    }
    night();
    Files.createFile(Path.of(fileAndApplications.get(0)));
  }

  /** Waits for the last visits. */
  private void night() throws InterruptedException {
    visitsPerSecond = 0;
    visits.shutdown();
    if (!visits.awaitTermination(2, TimeUnit.MINUTES)) {
      throw new IllegalStateException("a visit does not end");
    }
    visits = Executors.newFixedThreadPool(USERS);
    journal.end();
  }

  /** A few users come most often: the second half as often as the first, and so on. */
  private Visitor choose() throws InterruptedException {
    while (true) {
      int rank = (int) Math.pow(USERS + 1, random.nextDouble()) - 1;
      Visitor visitor = visitors.get(Math.min(rank, USERS - 1));
      if (visitor.begins()) {
        return visitor;
      }
      // mostly another one has time; if all are waiting for answers, this must wait, too
      TimeUnit.MICROSECONDS.sleep(100);
    }
  }
}
