/** The loops around a watch and an election. Start at {@link dev.quoin.kv.recipes.Mirror}. */
module dev.quoin.kv.recipes {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires static com.google.errorprone.annotations;

  exports dev.quoin.kv.recipes;
}
