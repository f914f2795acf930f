package dev.rondo.compat.support;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.Method;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Notices when an event loop of a node asks DNS or uses a file. It attaches to the node as a
 * debugger, so it also sees the calls of libraries, except those of native code.
 */
public final class LoopWatch implements AutoCloseable {
  /** The JDK's ways to the name service and to files. All paths of {@code Files} pass the third. */
  private static final List<String> WAITING_METHODS =
      List.of(
          "java.net.InetAddress.getAllByName0",
          "java.net.InetAddress.getHostFromNameService",
          "sun.nio.fs.UnixNativeDispatcher.copyToNativeBuffer",
          "sun.nio.ch.FileChannelImpl.force",
          "sun.nio.ch.FileChannelImpl.read",
          "sun.nio.ch.FileChannelImpl.write",
          "java.io.RandomAccessFile.read",
          "java.io.RandomAccessFile.write",
          "java.io.File.isInvalid",
          "java.io.FileOutputStream.write");

  /** The store's log, Linux's statistics, which are in memory, and the first use of a class. */
  private static final Pattern ALLOWED_CALLER =
      Pattern.compile(
          "dev\\.rondo\\..*\\.(CommitQueue\\.writeHere|ProcessProbe\\.stats)"
              + "|java\\.lang\\.ClassLoader\\.loadClass|(java|javax|jdk|sun)\\..*\\.<clinit>");

  private static final int SHOWN_CALLERS = 8;

  private final VirtualMachine node;
  private final CompletableFuture<Set<String>> calls;

  /** The option with which a node's JVM lets this class attach at a port. */
  public static String jvmOption(int port) {
    return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:"
        + port;
  }

  /** Attaches to a node that was started with {@link #jvmOption}. */
  public static VirtualMachine attach(int port)
      throws IOException, IllegalConnectorArgumentsException {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    Objects.requireNonNull(arguments.get("hostname")).setValue("127.0.0.1");
    Objects.requireNonNull(arguments.get("port")).setValue("" + port);
    return connector.attach(arguments);
  }

  /** Begins to watch a node that has started. */
  public LoopWatch(int port) throws IOException, IllegalConnectorArgumentsException {
    node = attach(port);
    calls = CompletableFuture.supplyAsync(this::collect, Thread::startVirtualThread);
    List<ThreadReference> loops =
        node.allThreads().stream()
            .filter(thread -> thread.name().matches("rondo-(loop|gossip).*"))
            .toList();
    if (loops.isEmpty()) {
      throw new IllegalStateException("the node has no event loops");
    }
    for (String name : WAITING_METHODS) {
      methods(name).forEach(method -> loops.forEach(loop -> watch(method, loop)));
    }
  }

  private List<Method> methods(String name) {
    int dot = name.lastIndexOf('.');
    List<Method> methods =
        node.classesByName(name.substring(0, dot)).stream()
            .flatMap(type -> type.methodsByName(name.substring(dot + 1)).stream())
            .filter(method -> !method.isAbstract() && !method.isNative())
            .toList();
    if (methods.isEmpty()) {
      throw new IllegalStateException("this JDK has no " + name);
    }
    return methods;
  }

  private void watch(Method method, ThreadReference loop) {
    BreakpointRequest request =
        node.eventRequestManager().createBreakpointRequest(method.location());
    request.addThreadFilter(loop);
    request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
    request.enable();
  }

  private Set<String> collect() {
    Set<String> found = new TreeSet<>();
    try {
      while (true) {
        EventSet events = node.eventQueue().remove();
        for (Event event : events) {
          if (event instanceof BreakpointEvent call) {
            note(call.thread(), found);
          }
        }
        events.resume();
      }
    } catch (VMDisconnectedException ended) {
      return found;
    } catch (InterruptedException | IncompatibleThreadStateException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void note(ThreadReference loop, Set<String> found)
      throws IncompatibleThreadStateException {
    List<String> stack =
        loop.frames().stream()
            .map(frame -> frame.location().method())
            .map(method -> method.declaringType().name() + "." + method.name())
            .toList();
    if (stack.stream().noneMatch(ALLOWED_CALLER.asMatchPredicate())) {
      List<String> own = stack.stream().filter(frame -> frame.startsWith("dev.rondo")).toList();
      found.add(
          (own.isEmpty() ? stack : own)
              .stream()
                  .limit(SHOWN_CALLERS)
                  .collect(Collectors.joining("\n    ", "\n" + stack.getFirst() + "\n    ", "")));
    }
  }

  /** Ends the watch, and returns each call with its callers. */
  public Set<String> end() {
    close();
    return calls.join();
  }

  @Override
  public void close() {
    if (!calls.isDone()) {
      node.dispose();
    }
  }
}
