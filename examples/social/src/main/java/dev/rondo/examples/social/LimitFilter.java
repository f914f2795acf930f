package dev.rondo.examples.social;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.web.filter.OncePerRequestFilter;

/** Limits each address to a few logins and registrations per minute. */
final class LimitFilter extends OncePerRequestFilter {
  private static final Set<String> LIMITED = Set.of("/login", "/register");
  private static final int ATTEMPTS_A_MINUTE = 10;

  private final RateLimit limit;

  LimitFilter(RateLimit limit) {
    this.limit = limit;
  }

  @Override
  protected boolean shouldNotFilter(HttpServletRequest request) {
    return !request.getMethod().equals("POST") || !LIMITED.contains(request.getServletPath());
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    String subject = request.getServletPath() + ":" + request.getRemoteAddr();
    if (limit.allows(
        subject, UUID.randomUUID().toString(), ATTEMPTS_A_MINUTE, Duration.ofMinutes(1))) {
      chain.doFilter(request, response);
    } else {
      response.sendError(HttpStatus.TOO_MANY_REQUESTS.value());
    }
  }
}
