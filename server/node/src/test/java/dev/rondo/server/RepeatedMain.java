package dev.rondo.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.config.Config;
import dev.rondo.server.tools.cli.NodeStarter;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.Arrays;

/**
 * Runs one command line after another as {@link Main} does, so that the later ones find their code
 * loaded and compiled. It ends with its input, or with a node that stops by itself.
 *
 * <p>A line of input has the file for the output and the arguments, separated by {@link
 * #SEPARATOR}. An empty line stops the node. Each run is answered with {@link #ENDED} and its exit
 * code.
 */
public final class RepeatedMain {

  public static final String SEPARATOR = "\0";
  public static final String ENDED = "ended with ";

  private static final PrintStream ANSWERS = System.out;

  private RepeatedMain() {}

  public static void main(String[] none) throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    Thread.currentThread().setUncaughtExceptionHandler(RepeatedMain::fail);
    System.setIn(InputStream.nullInputStream());
    Run run = null;
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      if (line.isEmpty()) {
        run.stop();
      } else {
        run = new Run(line.split(SEPARATOR, -1));
        Thread thread = new Thread(run::execute, "main");
        thread.setUncaughtExceptionHandler(RepeatedMain::fail);
        thread.start();
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private static void fail(Thread thread, Throwable cause) {
    thread.getThreadGroup().uncaughtException(thread, cause); // prints it
    Runtime.getRuntime().halt(1);
  }

  /**
   * Delegates to the node, and drops it after the run, because a shutdown hook keeps this object.
   */
  private static final class Run implements NodeStarter.Node {

    private final PrintStream output;
    private final String[] arguments;
    private volatile NodeStarter.Node node;
    private boolean isStopped;

    Run(String[] words) throws IOException {
      output = new PrintStream(new FileOutputStream(words[0], true), true, UTF_8);
      arguments = Arrays.copyOfRange(words, 1, words.length);
    }

    void execute() {
      System.setOut(output);
      System.setErr(output);
      int exitCode = Main.run(this::start, arguments);
      if (arguments[0].equals("server") && !isStopped()) {
        System.exit(exitCode);
      }
      node = null;
      output.close();
      ANSWERS.println(ENDED + exitCode);
    }

    private NodeStarter.Node start(Config config) throws IOException {
      node = Main.start(config);
      return this;
    }

    synchronized void stop() {
      shutdown();
      isStopped = true;
    }

    /** Waits for a stop that is in progress. False if that has failed. */
    private synchronized boolean isStopped() {
      return isStopped;
    }

    @Override
    public InetSocketAddress address() {
      return node.address();
    }

    @Override
    public String refusal() {
      return node.refusal();
    }

    @Override
    public void awaitTurnToStop() throws InterruptedException {
      if (node != null) {
        node.awaitTurnToStop();
      }
    }

    @Override
    public void shutdown() {
      if (node != null) {
        node.shutdown();
      }
    }

    @Override
    public void awaitShutdown() throws InterruptedException {
      if (node != null) {
        node.awaitShutdown();
      }
    }
  }
}
