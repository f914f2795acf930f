package dev.rondo.examples.social.day;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A user's browser, and the proxy before the application: it adds the user's address, and sends
 * what an instance cannot take to another one. Each request is noted in the journal when it is
 * answered.
 */
final class Client {
  private static final Duration PATIENCE = Duration.ofSeconds(15);
  private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\" value=\"([^\"]+)\"");
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(2))
          .build();

  /** A request did not get the answer that it should. */
  static final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    Failure(String reason) {
      super(reason, null, false, false);
    }
  }

  private final List<String> applications;
  private final String address;
  private final Journal journal;
  private final Map<String, String> cookies = new TreeMap<>();

  private int application;
  private String token = "";
  private long dueNanos;

  Client(List<String> applications, int number, Journal journal) {
    this.applications = applications;
    this.address = "10.0.0." + (number + 1);
    this.journal = journal;
    this.application = number % applications.size();
  }

  /** Says when the next request is due; it may be late. */
  void isDue(long nanos) {
    dueNanos = nanos;
  }

  /** Where an answer leads, without the host. */
  static String location(HttpResponse<String> response) throws Failure {
    URI target =
        response
            .headers()
            .firstValue("Location")
            .map(URI::create)
            .orElseThrow(() ->
                new Failure(response.request().uri() + " leads nowhere: " + response.statusCode()));
    return target.getQuery() == null
        ? target.getPath()
        : target.getPath() + "?" + target.getQuery();
  }

  HttpResponse<String> get(String path) throws Failure {
    return send(path, null);
  }

  /** Sends a form, with the token that the last page had and an id of its own. */
  HttpResponse<String> post(String path, Map<String, String> fields) throws Failure {
    Map<String, String> all = new TreeMap<>(fields);
    all.put("_csrf", token);
    all.put("formId", UUID.randomUUID().toString());
    return send(
        path,
        all.entrySet().stream()
            .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), UTF_8))
            .collect(Collectors.joining("&")));
  }

  private HttpResponse<String> send(String path, String form) throws Failure {
    long due = dueNanos == 0 ? System.nanoTime() : dueNanos;
    dueNanos = 0;
    HttpResponse<String> response;
    try {
      response = sendToLiveApplication(path, form);
    } catch (HttpTimeoutException e) {
      throw new Failure(path + " was not answered within " + PATIENCE.toSeconds() + " s");
    } catch (IOException e) {
      throw new Failure(path + ": " + e);
    } catch (InterruptedException e) {
      throw new Failure(path + " was interrupted");
    }
    if (response.statusCode() >= 400) {
      throw new Failure(path + " was answered with status " + response.statusCode());
    }
    journal.answered(due);
    remember(response);
    return response;
  }

  private HttpResponse<String> sendToLiveApplication(String path, String form)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return HTTP.send(request(path, form), HttpResponse.BodyHandlers.ofString());
      } catch (HttpTimeoutException e) {
        throw e;
      } catch (IOException e) {
        if (attempt >= applications.size()) {
          throw e;
        }
        application = (application + 1) % applications.size();
      }
    }
  }

  private HttpRequest request(String path, String form) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(applications.get(application) + path))
            .timeout(PATIENCE)
            .header("X-Forwarded-For", address);
    if (!cookies.isEmpty()) {
      request.header(
          "Cookie",
          cookies.entrySet().stream()
              .map(cookie -> cookie.getKey() + "=" + cookie.getValue())
              .collect(Collectors.joining("; ")));
    }
    return form == null
        ? request.build()
        : request
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form))
            .build();
  }

  private void remember(HttpResponse<String> response) {
    for (String cookie : response.headers().allValues("Set-Cookie")) {
      String[] parts = cookie.split(";", 2)[0].split("=", 2);
      if (parts[1].isEmpty()) {
        cookies.remove(parts[0]);
      } else {
        cookies.put(parts[0], parts[1]);
      }
    }
    Matcher found = TOKEN.matcher(response.body());
    if (found.find()) {
      token = found.group(1);
    }
  }
}
