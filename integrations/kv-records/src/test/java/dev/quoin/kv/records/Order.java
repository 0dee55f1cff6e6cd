package dev.quoin.kv.records;

import dev.quoin.kv.Codec;
import dev.quoin.kv.TupleCodec;

/** The row of the tests. It is stored as a tuple, and an empty field has no index value. */
record Order(String customer, String reference, String tags, long number) {
  static final Codec<Order> CODEC = TupleCodec.of(Order.class);
  static final Index<Order, String> CUSTOMER = Index.of("customer", String.class, Order::customer);
  static final Index<Order, String> REFERENCE =
      Index.unique(
          "reference", String.class, order -> order.reference.isEmpty() ? null : order.reference);

  /** Each character is a tag. */
  static final Index<Order, String> TAG =
      Index.multi(
          "tag", String.class, order -> order.tags.chars().mapToObj(Character::toString).toList());

  static Order of(String customer, String reference) {
    return new Order(customer, reference, "", 0);
  }

  Order next() {
    return new Order(customer, reference, tags, number + 1);
  }
}
