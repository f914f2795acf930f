package dev.rondo.server.admin.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/**
 * Fails a response that is shorter than its {@code Content-Length}, so that the SDK retries it. The
 * JDK's HTTP client reports a closed connection as the end of the body: a file would look corrupt,
 * and a listing empty.
 */
final class ResponseLengthCheck implements ExecutionInterceptor {
  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    Optional<String> length = context.httpResponse().firstMatchingHeader("Content-Length");
    if (length.isEmpty() || context.httpRequest().method() == SdkHttpMethod.HEAD) {
      return context.responseBody();
    }
    Optional<InputStream> checked =
        context.responseBody().map(body -> new ExactInput(body, Long.parseLong(length.get())));
    boolean isObject =
        context.request() instanceof GetObjectRequest && context.httpResponse().isSuccessful();
    return isObject ? checked : checked.map(ResponseLengthCheck::readFully);
  }

  /** The SDK's XML parser would hide the failure. */
  private static InputStream readFully(InputStream body) {
    try (body) {
      return new ByteArrayInputStream(body.readAllBytes());
    } catch (IOException e) {
      throw RetryableException.create(e.getMessage(), e);
    }
  }
}
