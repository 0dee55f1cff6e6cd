package com.example.shop;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import jakarta.servlet.http.HttpSession;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ShopController {
  private final Quotes quotes;
  private final Lock invoiceLock;
  private final TypedKeyspace<String, Long> counters;

  ShopController(Quotes quotes, LockRegistry<?> locks, Kv kv) {
    this.quotes = quotes;
    this.invoiceLock = locks.obtain("invoices");
    this.counters = kv.keyspace("counters").typed(Codec.utf8(), Codec.int64());
  }

  @GetMapping("/quotes/{item}")
  Quotes.Quote quote(@PathVariable String item) {
    return quotes.of(item);
  }

  /**
   * Each item is an attribute of its own, so that concurrent requests do not overwrite each other.
   */
  @PostMapping("/cart/{item}")
  void add(@PathVariable String item, HttpSession session) {
    session.setAttribute(item, quotes.of(item));
  }

  @GetMapping("/cart")
  List<String> cart(HttpSession session) {
    return Collections.list(session.getAttributeNames()).stream().sorted().toList();
  }

  @PostMapping("/logout")
  void logout(HttpSession session) {
    session.invalidate();
  }

  /**
   * Returns the next invoice number. A real application would call another system under the lock.
   */
  @PostMapping("/invoices")
  long invoice() {
    invoiceLock.lock();
    try {
      long number = counters.get("invoice").map(TypedEntry::value).orElse(0L) + 1;
      counters.put("invoice", number);
      return number;
    } finally {
      invoiceLock.unlock();
    }
  }
}
