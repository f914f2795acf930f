package dev.rondo.server.support.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fields of a record class, found once. */
record Shape(Constructor<?> constructor, List<Field> fields) {
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return find(type);
        }
      };

  /**
   * @param isOptional whether the component may be null
   */
  record Field(String name, Type type, Method accessor, boolean isOptional) {
    @Nullable Object of(Record record) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + accessor, e);
      }
    }
  }

  static Shape of(Class<?> type) {
    return SHAPES.get(type);
  }

  private static Shape find(Class<?> type) {
    List<RecordComponent> components = List.of(type.getRecordComponents());
    try {
      return new Shape(
          type.getConstructor(
              components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new)),
          components.stream()
              .map(
                  each ->
                      new Field(
                          Json.name(each),
                          each.getGenericType(),
                          each.getAccessor(),
                          each.getAnnotatedType().isAnnotationPresent(Nullable.class)))
              .toList());
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(type + " is not public", e);
    }
  }

  Object create(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot create " + constructor.getName(), e);
    }
  }
}
