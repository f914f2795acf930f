package dev.rondo.examples.social;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.RequestCacheConfigurer;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.UsernamePasswordAuthenticationFilter;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;

/** Which pages need a login. Visitors who have not logged in need no session. */
@Configuration(proxyBeanMethods = false)
class SecurityConfiguration {
  @Bean
  SecurityFilterChain pages(HttpSecurity http, RateLimit limit, Presence presence) {
    return http.authorizeHttpRequests(requests ->
            requests
                .dispatcherTypeMatchers(DispatcherType.FORWARD)
                .permitAll()
                .requestMatchers("/login", "/register/**", "/mailbox", "/error")
                .permitAll()
                .anyRequest()
                .authenticated())
        .formLogin(form ->
            form.loginPage("/login")
                .successHandler((request, response, _) -> {
                  FeedController.keepDraft(request);
                  response.sendRedirect(request.getContextPath() + "/");
                })
                .failureHandler((request, response, failure) -> {
                  if (failure instanceof AuthenticationServiceException) {
                    // the password was not checked, so the page must not call it wrong
                    throw new ServletException(failure);
                  }
                  forward("/login/failed", request, response);
                }))
        .exceptionHandling(rejections ->
            rejections
                .authenticationEntryPoint(
                    (request, response, _) -> forward("/login/rejected", request, response))
                .accessDeniedHandler(
                    (request, response, _) -> forward("/login/rejected", request, response)))
        .logout(logout ->
            logout.addLogoutHandler((request, response, user) -> {
              if (user != null) {
                presence.leave(user.getName(), request.getSession().getId());
              }
            }))
        .csrf(csrf -> csrf.csrfTokenRepository(new CookieCsrfTokenRepository()))
        .requestCache(RequestCacheConfigurer::disable)
        .headers(headers ->
            headers.contentSecurityPolicy(policy ->
                policy.policyDirectives(
                    "default-src 'self'; frame-ancestors 'none'; form-action 'self'")))
        .addFilterBefore(new LimitFilter(limit), UsernamePasswordAuthenticationFilter.class)
        .build();
  }

  /** Unlike a redirect, a forward keeps what the user has typed. */
  private static void forward(String path, HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    request.getRequestDispatcher(path).forward(request, response);
  }

  @Bean
  PasswordEncoder passwords(@Value("${social.password-rounds}") int rounds) {
    return new BCryptPasswordEncoder(rounds);
  }
}
