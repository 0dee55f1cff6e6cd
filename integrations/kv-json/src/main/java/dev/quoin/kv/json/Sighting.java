package dev.quoin.kv.json;

import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;

/**
 * Says whether a reader has ever created an object of a class that needs a check after reading.
 * Codecs share their mapper, and those that never meet such a class must not pay for searching
 * their values. Thread-safe.
 */
final class Sighting {
  private volatile boolean hasOccurred;

  /** Makes the class whose deserializer is being built one that needs a check. */
  static void expect(BeanDeserializerBuilder builder) {
    builder.setValueInstantiator(new Reporting(builder.getValueInstantiator()));
  }

  /** Returns a copy of a reader that reports to this. */
  ObjectReader observe(ObjectReader reader) {
    return reader.withAttribute(Sighting.class, this);
  }

  boolean hasOccurred() {
    return hasOccurred;
  }

  private static final class Reporting extends ValueInstantiator.Delegating {
    Reporting(ValueInstantiator delegate) {
      super(delegate);
    }

    private static void report(DeserializationContext context) {
      if (context.getAttribute(Sighting.class) instanceof Sighting it && !it.hasOccurred) {
        it.hasOccurred = true;
      }
    }

    @Override
    public ValueInstantiator createContextual(
        DeserializationContext context, BeanDescription.Supplier bean) {
      return new Reporting(delegate().createContextual(context, bean));
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) {
      report(context);
      return delegate().createUsingDefault(context);
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context,
        SettableBeanProperty[] properties,
        PropertyValueBuffer buffer) {
      report(context);
      return delegate().createFromObjectWith(context, properties, buffer);
    }

    // Jackson's superclass does not forward the next three.

    @Override
    public Object createUsingDefaultOrWithoutArguments(DeserializationContext context) {
      return delegate().createUsingDefaultOrWithoutArguments(context);
    }

    @Override
    public boolean canCreateFromBigInteger() {
      return delegate().canCreateFromBigInteger();
    }

    @Override
    public boolean canCreateFromBigDecimal() {
      return delegate().canCreateFromBigDecimal();
    }
  }
}
