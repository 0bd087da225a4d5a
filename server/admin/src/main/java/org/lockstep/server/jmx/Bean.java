package org.lockstep.server.jmx;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.InvalidAttributeValueException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanException;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;

/** A bean whose attributes are questions to the server. Built by one thread, then read by any. */
final class Bean<T> implements DynamicMBean {
    private final Source<T> facts;
    private final String description;
    private final Map<String, Property<T>> properties = new LinkedHashMap<>();
    private final Map<String, Operation<T>> operations = new LinkedHashMap<>();

    private record Property<T>(Class<?> type, Function<T, Object> source, Consumer<Object> change) {}

    private record Operation<T>(Class<?> type, Function<T, Object> work) {}

    /** Answers questions about a {@code T}, or returns null if there is none at the moment. */
    interface Source<T> {
        <R> R ask(Function<T, R> question);
    }

    Bean(Source<T> facts, String description) {
        this.facts = facts;
        this.description = description;
    }

    /** @param type as JMX shows it; {@code source} must return that */
    Bean<T> with(String name, Class<?> type, Function<T, Object> source) {
        properties.put(name, new Property<>(type, source, null));
        return this;
    }

    /** @param change takes a new value, on the thread of who sets it */
    Bean<T> writable(String name, Class<?> type, Function<T, Object> source, Consumer<Object> change) {
        properties.put(name, new Property<>(type, source, change));
        return this;
    }

    Bean<T> doing(String name, Class<?> type, Function<T, Object> work) {
        operations.put(name, new Operation<>(type, work));
        return this;
    }

    @Override
    public Object getAttribute(String name) throws AttributeNotFoundException {
        Property<T> property = properties.get(name);
        if (property == null) {
            throw new AttributeNotFoundException(name);
        }
        return facts.ask(property.source);
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        AttributeList all = facts.ask(server -> {
            AttributeList values = new AttributeList();
            for (String name : names) {
                Property<T> property = properties.get(name);
                if (property != null) {
                    values.add(new Attribute(name, property.source.apply(server)));
                }
            }
            return values;
        });
        return all == null ? new AttributeList() : all;
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException, InvalidAttributeValueException {
        Property<T> property = properties.get(attribute.getName());
        if (property == null || property.change == null) {
            throw new AttributeNotFoundException(attribute.getName() + " cannot be set");
        }
        try {
            property.change.accept(attribute.getValue());
        } catch (IllegalArgumentException | ClassCastException e) {
            throw new InvalidAttributeValueException(attribute.getName() + ": " + e.getMessage());
        }
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        AttributeList done = new AttributeList();
        for (Attribute attribute : attributes.asList()) {
            try {
                setAttribute(attribute);
                done.add(attribute);
            } catch (AttributeNotFoundException | InvalidAttributeValueException refused) {
                // by its absence from what is returned
            }
        }
        return done;
    }

    @Override
    public Object invoke(String name, Object[] parameters, String[] signature) throws MBeanException {
        Operation<T> operation = operations.get(name);
        if (operation == null) {
            throw new MBeanException(new IllegalArgumentException("unknown operation " + name));
        }
        return facts.ask(operation.work);
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        MBeanAttributeInfo[] attributes = properties.entrySet().stream().map(entry -> new MBeanAttributeInfo(entry.getKey(),
                entry.getValue().type.getName(), entry.getKey(), true, entry.getValue().change != null, false))
                .toArray(MBeanAttributeInfo[]::new);
        MBeanOperationInfo[] actions = operations.entrySet().stream().map(entry -> new MBeanOperationInfo(entry.getKey(),
                entry.getKey(), new MBeanParameterInfo[0], entry.getValue().type.getName(), MBeanOperationInfo.ACTION))
                .toArray(MBeanOperationInfo[]::new);
        return new MBeanInfo(Bean.class.getName(), description, attributes, null, actions, null);
    }
}
