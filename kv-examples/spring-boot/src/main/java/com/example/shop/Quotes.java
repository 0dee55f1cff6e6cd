package com.example.shop;

import java.io.Serializable;
import java.util.UUID;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;

/** Stands for a slow service. */
@Service
public class Quotes {
  /** A price, with a random ID that shows whether it came from the cache. */
  public record Quote(String item, long cents, UUID id) implements Serializable {}

  @Cacheable(cacheNames = "quotes", sync = true)
  public Quote of(String item) {
    return new Quote(item, 100L * item.length(), UUID.randomUUID());
  }
}
