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
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;

/** A bean whose attributes are questions to the server. Built by one thread, then read by any. */
final class Bean implements DynamicMBean {
    private final Facts facts;
    private final String description;
    private final Map<String, Property> properties = new LinkedHashMap<>();
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    private record Property(Class<?> type, Function<ServerFacts, Object> source, Consumer<Object> change) {}

    private record Operation(Class<?> type, Function<ServerFacts, Object> work) {}

    Bean(Facts facts, String description) {
        this.facts = facts;
        this.description = description;
    }

    /** @param type as JMX shows it; {@code source} must return that */
    Bean with(String name, Class<?> type, Function<ServerFacts, Object> source) {
        properties.put(name, new Property(type, source, null));
        return this;
    }

    /** @param change takes a new value, on the thread of who sets it */
    Bean writable(String name, Class<?> type, Function<ServerFacts, Object> source, Consumer<Object> change) {
        properties.put(name, new Property(type, source, change));
        return this;
    }

    Bean doing(String name, Class<?> type, Function<ServerFacts, Object> work) {
        operations.put(name, new Operation(type, work));
        return this;
    }

    @Override
    public Object getAttribute(String name) throws AttributeNotFoundException {
        Property property = properties.get(name);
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
                Property property = properties.get(name);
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
        Property property = properties.get(attribute.getName());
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
        Operation operation = operations.get(name);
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
