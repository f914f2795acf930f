package dev.rondo.examples.social;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** A small social network. Sessions, codes, rate limits, users and posts are all in Rondo. */
@SpringBootApplication
public class SocialApplication {
  public static void main(String[] args) {
    SpringApplication.run(SocialApplication.class, args);
  }
}
