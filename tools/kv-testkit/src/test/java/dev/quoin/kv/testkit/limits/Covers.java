package dev.quoin.kv.testkit.limits;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Names the rows of the limits page that a test covers, by the text of their first column. */
@Retention(RetentionPolicy.RUNTIME)
@interface Covers {
  String[] value();
}
