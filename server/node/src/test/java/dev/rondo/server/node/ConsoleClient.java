package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * One browser tab's requests to the console's API.
 *
 * @param home the console's address, which ends with a slash
 * @param token of its login; empty for none
 */
record ConsoleClient(HttpClient http, String home, String token) {
  ConsoleClient(HttpClient http, LocalNode node) {
    this(http, "http://127.0.0.1:" + node.adminPort + "/", "");
  }

  HttpResponse<String> get(String page) throws IOException, InterruptedException {
    return http.send(request(page).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** The reply of a page that must be available. */
  String read(String page) throws IOException, InterruptedException {
    return bodyOf(get(page));
  }

  HttpResponse<String> tryLogIn(String user, String password)
      throws IOException, InterruptedException {
    String form = "user=" + user + "&password=" + password;
    return http.send(
        request("login").POST(HttpRequest.BodyPublishers.ofString(form)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  ConsoleClient logIn(String user, String password) throws IOException, InterruptedException {
    String reply = bodyOf(tryLogIn(user, password));
    return new ConsoleClient(
        http, home, JsonParser.parseString(reply).getAsJsonObject().get("token").getAsString());
  }

  private HttpRequest.Builder request(String page) {
    return HttpRequest.newBuilder(URI.create(home + "api/" + page)).header("Rondo-Token", token);
  }

  private static String bodyOf(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }
}
