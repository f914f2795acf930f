package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.ConnectionLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client of an application, with a pipelined connection to each server that it uses. While it
 * has no connection, requests wait until their timeout. When a connection fails, the reads in
 * flight are retried and the writes in flight fail, because their outcome is unknown.
 */
final class Client {
  private static final int MAX_REDIRECTIONS = 5;
  private static final Pattern REDIRECTION = Pattern.compile("(MOVED|ASK) \\d+ (.*):(\\d{1,5})");

  /** Receives what happens to requests and connections. */
  interface Results {
    void ended(Request request, RedisValue reply);

    void disconnected();
  }

  private final int number;
  private final ConnectionLoop loop;
  private final Routes routes;
  private final long timeoutNanos;
  private final Results results;
  private final List<Connection> connections = new ArrayList<>();
  private final Deque<Request> toRetry = new ArrayDeque<>();
  private String lastFailure = "";

  Client(int number, ConnectionLoop loop, Routes routes, long timeoutNanos, Results results) {
    this.number = number;
    this.loop = loop;
    this.routes = routes;
    this.timeoutNanos = timeoutNanos;
    this.results = results;
  }

  /** Adds a request to those that leave with {@link #flush}. */
  void send(Request request) {
    request.isAsking = false;
    connectionTo(routes.serverFor(number, request.step.key)).send(request);
  }

  void flush() {
    for (int i = 0; i < connections.size(); i++) {
      connections.get(i).link.flush();
    }
  }

  /** Ends silent and unused connections, and retries requests; called regularly. */
  void maintain() {
    long now = loop.nanos();
    List.copyOf(connections).forEach(connection -> connection.check(now));
    for (int left = toRetry.size(); left > 0; left--) {
      Request request = toRetry.remove();
      if (now - request.dueNanos >= timeoutNanos) {
        results.ended(request, new RedisValue.Failure("timeout: " + lastFailure));
      } else {
        send(request);
      }
    }
    flush();
  }

  private Connection connectionTo(ServerAddress server) {
    for (int i = 0; i < connections.size(); i++) {
      if (connections.get(i).isTo(server)) {
        return connections.get(i);
      }
    }
    Connection connection = new Connection(server);
    connections.add(connection);
    return connection;
  }

  private final class Connection implements ConnectionLoop.Listener {
    private final ServerAddress server;
    private final ConnectionLoop.Link link;

    /** In flight if the connection is ready, otherwise unsent. */
    private final Deque<Request> requests = new ArrayDeque<>();

    // The replies to the step of the first request, and the first error among them.
    private int replies;
    private RedisValue.@Nullable Failure firstError;

    private boolean isReady;
    private boolean isClosed;
    private long silentSinceNanos = loop.nanos();

    Connection(ServerAddress server) {
      this.server = server;
      this.link = loop.connect(server, this);
    }

    boolean isTo(ServerAddress other) {
      return server.port() == other.port() && server.host().equals(other.host());
    }

    void send(Request request) {
      if (isClosed) {
        toRetry.add(request);
        return;
      }
      if (requests.isEmpty()) {
        silentSinceNanos = loop.nanos();
      }
      requests.add(request);
      if (isReady) {
        write(request);
      }
    }

    private void write(Request request) {
      if (request.isAsking) {
        link.send(Workload.bytes("ASKING"));
      }
      request.step.commands.forEach(link::send);
    }

    @Override
    public void connected() {
      Stream<String> greeting =
          server.password().isEmpty()
              ? Stream.of("PING")
              : Stream.of("AUTH", server.user(), server.password());
      link.send(
          greeting.filter(word -> !word.isEmpty()).map(Workload::bytes).toArray(byte[][]::new));
      link.flush();
    }

    @Override
    public void replied(RedisValue reply) {
      silentSinceNanos = loop.nanos();
      if (!isReady) {
        greeted(reply);
      } else if (requests.isEmpty()) {
        closed("unexpected reply: " + reply);
      } else if (requests.element().isAsking) {
        requests.element().isAsking = false;
      } else {
        collect(reply);
      }
    }

    private void collect(RedisValue reply) {
      if (firstError == null && reply instanceof RedisValue.Failure failure) {
        firstError = failure;
      }
      if (++replies < requests.element().step.commands.size()) {
        return;
      }
      Request request = requests.remove();
      RedisValue.Failure failure = firstError;
      replies = 0;
      firstError = null;
      if (failure != null) {
        refused(request, failure);
      } else if (request.advance(reply)) {
        Client.this.send(request);
        flush();
      } else {
        results.ended(request, reply);
      }
    }

    private void greeted(RedisValue reply) {
      if (reply instanceof RedisValue.Failure failure
          && !ServerErrorException.isClusterDown(failure.message())) {
        closed(failure.message());
      } else {
        isReady = true;
        requests.forEach(this::write);
        link.flush();
      }
    }

    private void refused(Request request, RedisValue.Failure failure) {
      Matcher to = REDIRECTION.matcher(failure.message());
      Step eval = failure.message().startsWith("NOSCRIPT") ? request.step.withSource() : null;
      if (eval != null) {
        request.step = eval;
        send(request);
        flush();
      } else if (!to.matches()) {
        retryOrEnd(
            request,
            request.insists && !failure.message().matches("(NOPERM|WRONGTYPE|OOM) .*"),
            failure.message());
      } else if (routes.followsRedirections() && request.redirections++ < MAX_REDIRECTIONS) {
        String host = to.group(2).isEmpty() ? server.host() : to.group(2);
        request.isAsking = to.group(1).equals("ASK");
        connectionTo(server.at(host, Integer.parseInt(to.group(3)))).send(request);
        flush();
      } else {
        results.ended(request, failure);
      }
    }

    private void retryOrEnd(Request request, boolean retries, String failure) {
      if (retries) {
        lastFailure = failure;
        request.wasRetried |= isReady;
        toRetry.add(request);
      } else {
        results.ended(request, new RedisValue.Failure(failure));
      }
    }

    /** A closed connection stays in the list until this check, which limits reconnections. */
    void check(long now) {
      if (!requests.isEmpty() && now - silentSinceNanos >= timeoutNanos) {
        closed("no reply");
      } else if ((!isReady || requests.isEmpty()) && !isClosed && !routes.uses(number, server)) {
        close("no longer the master");
      }
      if (isClosed) {
        connections.remove(this);
      }
    }

    @Override
    public void closed(String reason) {
      routes.failed(number, server);
      if (isReady) {
        results.disconnected();
      }
      close(reason);
    }

    private void close(String reason) {
      isClosed = true;
      link.close();
      String failure = server + ": " + reason;
      while (!requests.isEmpty()) {
        Request request = requests.remove();
        retryOrEnd(request, !isReady || request.isRead || request.insists, failure);
      }
    }
  }
}
