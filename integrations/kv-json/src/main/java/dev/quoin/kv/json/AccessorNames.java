package dev.quoin.kv.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/**
 * Names a property after its accessor as the {@linkplain StoredFormat stored format} does: {@code
 * getURL} is {@code url}, {@code getXCoord} is {@code xcoord}, and {@code getxCoord} is a getter
 * too.
 */
final class AccessorNames extends AccessorNamingStrategy.Provider {
  private static final long serialVersionUID = 1L;

  private static final AccessorNamingStrategy.Provider JACKSON =
      new DefaultAccessorNamingStrategy.Provider().withFirstCharAcceptance(true, true);

  @Override
  public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
    return new Lowered(JACKSON.forPOJO(config, type));
  }

  @Override
  public AccessorNamingStrategy forBuilder(
      MapperConfig<?> config, AnnotatedClass builder, BeanDescription built) {
    return new Lowered(JACKSON.forBuilder(config, builder, built));
  }

  @Override
  public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
    return new Lowered(JACKSON.forRecord(config, type));
  }

  private static final class Lowered extends AccessorNamingStrategy {
    private final AccessorNamingStrategy names;

    Lowered(AccessorNamingStrategy names) {
      this.names = names;
    }

    @Override
    public @Nullable String findNameForRegularGetter(AnnotatedMethod getter, String name) {
      String property = names.findNameForRegularGetter(getter, name);
      boolean isComponent = name.equals(property);
      return isComponent ? name : lowered(property);
    }

    @Override
    public @Nullable String findNameForIsGetter(AnnotatedMethod getter, String name) {
      return lowered(names.findNameForIsGetter(getter, name));
    }

    @Override
    public @Nullable String findNameForMutator(AnnotatedMethod setter, String name) {
      return lowered(names.findNameForMutator(setter, name));
    }

    @Override
    public String modifyFieldName(AnnotatedField field, String name) {
      return name;
    }

    private static @Nullable String lowered(@Nullable String name) {
      if (name == null) {
        return null;
      }
      char[] letters = name.toCharArray();
      for (int i = 0; i < letters.length && letters[i] != Character.toLowerCase(letters[i]); i++) {
        letters[i] = Character.toLowerCase(letters[i]);
      }
      return new String(letters);
    }
  }
}
