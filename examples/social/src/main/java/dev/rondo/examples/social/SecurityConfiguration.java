package dev.rondo.examples.social;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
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
                .requestMatchers("/login", "/register/**", "/mailbox", "/error", "/*.css", "/*.svg")
                .permitAll()
                .anyRequest()
                .authenticated())
        .formLogin(form -> form.loginPage("/login").defaultSuccessUrl("/", true))
        .logout(logout ->
            logout.addLogoutHandler((request, response, user) -> {
              if (user != null) {
                presence.leave(user.getName());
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

  @Bean
  PasswordEncoder passwords(@Value("${social.password-rounds}") int rounds) {
    return new BCryptPasswordEncoder(rounds);
  }
}
