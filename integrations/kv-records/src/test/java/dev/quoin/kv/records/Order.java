package dev.quoin.kv.records;

import dev.quoin.kv.Codec;
import dev.quoin.kv.TupleCodec;

/** The row of the tests. It is stored as a tuple, and an empty field has no index value. */
public record Order(String customer, String reference, String tags, long number) {
  public static final Codec<Order> CODEC = TupleCodec.of(Order.class);
  public static final Index<Order, String> CUSTOMER =
      Index.of("customer", String.class, Order::customer);
  public static final Index<Order, String> REFERENCE =
      Index.unique(
          "reference", String.class, order -> order.reference.isEmpty() ? null : order.reference);

  /** Each character is a tag. */
  public static final Index<Order, String> TAG =
      Index.multi(
          "tag", String.class, order -> order.tags.chars().mapToObj(Character::toString).toList());

  public static Order of(String customer, String reference) {
    return new Order(customer, reference, "", 0);
  }

  public Order next() {
    return new Order(customer, reference, tags, number + 1);
  }
}
