<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- With Apache's parent instead of ours, the proxy has the libraries of its release. -->
    <parent>
        <groupId>org.apache.rocketmq</groupId>
        <artifactId>rocketmq-all</artifactId>
        <version>5.5.0</version>
        <relativePath/>
    </parent>

    <groupId>io.apogeemq</groupId>
    <artifactId>apogeemq-peer-proxy</artifactId>
    <packaging>pom</packaging>
    <name>ApogeeMQ comparison with the proxy</name>
    <description>Apache RocketMQ with its proxy; only distribution/bin/compare-pop-and-grpc asks for its class path</description>

    <dependencies>
        <dependency>
            <groupId>org.apache.rocketmq</groupId>
            <artifactId>rocketmq-proxy</artifactId>
            <version>${project.parent.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.rocketmq</groupId>
            <artifactId>rocketmq-namesrv</artifactId>
            <version>${project.parent.version}</version>
        </dependency>
    </dependencies>
</project>
