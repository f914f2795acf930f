package dev.rondo.examples.social;

import java.time.Duration;
import java.time.InstantSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.web.context.request.RequestContextListener;
import tools.jackson.databind.json.JsonMapper;

/** The connection to Rondo; its sentinels are named in {@code application.yaml}. */
@Configuration(proxyBeanMethods = false)
class RondoConfiguration {
  /** Lettuce leaves a node that is silent for so long. */
  @Bean
  ClientResourcesBuilderCustomizer silenceLimit(@Value("${social.silence-limit}") Duration limit) {
    return resources -> resources.nettyCustomizer(SilenceLimit.of(limit));
  }

  @Bean
  RondoTemplate<String> rondo(RedisConnectionFactory connections) {
    return new RondoTemplate<>(connections, RedisSerializer.string());
  }

  /** Lets {@link RondoTemplate} see the request even in Spring Session's filter, which is first. */
  @Bean
  RequestContextListener requestContextListener() {
    return new RequestContextListener();
  }

  /** The clock of the rate limits, which tests replace. */
  @Bean
  InstantSource clock() {
    return InstantSource.system();
  }

  @Bean
  Timeline<Post> posts(RondoTemplate<String> rondo, JsonMapper json) {
    return new Timeline<>("posts", Post.class, rondo, json);
  }

  @Bean
  Timeline<Mail> mails(RondoTemplate<String> rondo, JsonMapper json) {
    return new Timeline<>("mails", Mail.class, rondo, json);
  }
}
